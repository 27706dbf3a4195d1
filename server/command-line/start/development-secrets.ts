/**
 * The secrets of functions in development. They have a file of their own: with `app.env`, a developer's nodes would use the
 * payment keys of production, and would remove files from its store.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readEnvFile, type EnvFile } from '#server/config/env-file.ts';
import { UsageError } from '#server/config/usage-error.ts';

export const secretFiles = { development: 'secrets/development.env', containers: 'secrets/app.env' } as const;

/** Adds the variables that `env` lacks. Returns lines for the terminal, which hold no values. */
export function loadDevelopmentSecrets(folder: string, env: NodeJS.ProcessEnv): readonly string[] {
  const { development, containers } = secretFiles;
  const own = variablesIn(join(folder, development));
  if (own instanceof Error) throw new UsageError(`${own.message}. Nothing was started.`);
  const added = Object.keys(own.variables).filter((name) => env[name] === undefined);
  for (const name of added) env[name] = own.variables[name];
  const others = variablesIn(join(folder, containers));
  const missing = Object.keys(others instanceof Error ? {} : others.variables).filter(
    (name) => env[name] === undefined && !/^(INSTAFACE|DATABASE|REDIS)_/.test(name),
  );
  return [
    ...(added.length > 0 ? [`${development} sets ${added.join(', ')}.`] : []),
    ...own.doubts.map((doubt) => `Attention: ${development}, ${doubt}.`),
    ...(missing.length > 0
      ? [`Only containers read ${containers}. To set ${missing.join(', ')} here, use ${development}.`]
      : []),
  ];
}

function variablesIn(file: string): EnvFile | Error {
  try {
    return existsSync(file) ? readEnvFile(file) : { variables: {}, doubts: [] };
  } catch (error) {
    if (error instanceof Error) return error;
    throw error;
  }
}
