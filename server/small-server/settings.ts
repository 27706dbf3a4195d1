/** The settings of a release. Only this file reads them: systemd, shells and Node each have another syntax, and systemd logs the lines that it rejects. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { localUrl, readOrigin } from '#server/config/address.ts';
import { ConfigSource, textSettings } from '#server/config/config-source.ts';
import { readOperatorToken } from '#server/config/credentials/token-file.ts';
import { readEnvFile } from '#server/config/env-file.ts';
import { numberSettings, variableOf } from '#server/config/number-settings.ts';
import { readBytes } from '#server/import-export/text/read-text-file.ts';
import { serverSettingsFile } from './places.ts';

const publicFile = 'small-server/node.env';
/** A later file replaces the values of an earlier one. */
export const filesOfApp = [publicFile, 'secrets/app.env'] as const;

/** Linux starts no program with a longer variable (MAX_ARG_STRLEN). */
const variableBytesMax = 128 * 1_024;
/** Shorter values, such as `true`, also occur in text that has nothing to do with them. */
const secretLengthMin = 6;
const settingNames: ReadonlySet<string> = new Set([
  ...Object.values(textSettings),
  ...Object.keys(numberSettings).map((name) => variableOf(name)),
]);

export interface Settings {
  /** The folder of the release. */
  readonly folder: string;
  readonly variables: Readonly<Record<string, string>>;
  /** Lines that may not be read as they are meant. Like `faults`, they quote no value. */
  readonly doubts: readonly string[];
  /** Values with which no program may start. */
  readonly faults: readonly string[];
  /** The texts that no message may show. */
  readonly secrets: readonly string[];
}

/** A missing file counts as an empty one. Throws TextFileError if a file cannot be read. */
export function readReleaseSettings(
  folder: string,
  files: readonly string[] = [...filesOfApp, serverSettingsFile],
): Settings {
  const read = files
    .filter((file) => existsSync(resolve(folder, file)))
    .map((file) => ({ file, ...readEnvFile(resolve(folder, file)) }));
  const entries = read.flatMap(({ file, variables }) =>
    Object.entries(variables).map(([name, value]) => ({ file, name, value })),
  );
  return {
    folder,
    variables: Object.fromEntries(entries.map(({ name, value }) => [name, value])),
    doubts: read.flatMap(({ file, doubts }) => doubts.map((doubt) => `${file}, ${doubt}`)),
    faults: entries.flatMap((entry) => faultsOf(entry).map((fault) => `${entry.file}: ${entry.name} ${fault}`)),
    secrets: entries.flatMap((entry) => secretsIn(entry, folder)).filter(({ length }) => length >= secretLengthMin),
  };
}

type Entry = Readonly<Record<'file' | 'name' | 'value', string>>;

function faultsOf({ name, value }: Entry): readonly string[] {
  if (Buffer.byteLength(`${name}=${value}`) >= variableBytesMax) return ['is longer than 128 KiB: put it into a file'];
  // The node would quote the invalid value, and with it the secrets of the following lines.
  return settingNames.has(name) && value.includes('\n') ? ['spans several lines: close its quote'] : [];
}

function secretsIn({ file, name, value }: Entry, folder: string): readonly string[] {
  const passwords = [...value.matchAll(/:\/\/[^\s/:]*:([^\s/]+)@/g)].map(([, password = '']) => password);
  if (name.endsWith('_FILE')) return wordsOfSecretFile(name, resolve(folder, value));
  return file === publicFile || settingNames.has(name) ? passwords : [...passwords, ...value.split('\n')];
}

function wordsOfSecretFile(name: string, path: string): readonly string[] {
  if (!/(SECRET|PASSWORD|TOKEN|KEY)_FILE$/.test(name)) return [];
  try {
    return (
      readBytes(path, { bytesMax: variableBytesMax })
        .toString()
        .match(/\S{12,}/g) ?? []
    );
  } catch {
    // The node reports a file that it cannot read.
    return [];
  }
}

/** Hides the secrets in the output of a program, such as an error of the app's functions. The log has them as JSON. */
export function withoutSecrets(text: string, secrets: readonly string[]): string {
  return secrets
    .flatMap((secret) => [secret, JSON.stringify(secret).slice(1, -1)])
    .toSorted((a, b) => b.length - a.length)
    .reduce((rest, secret) => rest.replaceAll(secret, '[secret]'), text);
}

/** The address at which this server reaches its node. */
export function nodeUrlOf({ variables }: Settings): string {
  const port = Number(variables[textSettings.port] || 4_000);
  return localUrl({ host: variables[textSettings.host] || '127.0.0.1', port });
}

/** The URL that people use, if the settings name one. */
export function siteUrlOf({ variables }: Settings): string | null {
  return readOrigin(variables[textSettings.siteUrl] || variables[textSettings.publicUrl] || '');
}

export function hasPeers({ variables }: Settings): boolean {
  return [textSettings.peers, textSettings.members].some((name) => variables[name]?.includes(','));
}

export function operatorTokenOf({ folder, variables }: Settings): string | null {
  const file = variables[textSettings.tokenFile];
  return file ? readOperatorToken(new ConfigSource({ flags: { tokenFile: resolve(folder, file) }, env: {} })) : null;
}
