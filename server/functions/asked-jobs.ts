/** Checks the arguments of `later` and `cancel`, in the thread or the process of the function that calls them. */
import { checkOptionNames } from '#server/client/mistakes.ts';
import { isKeyText, storedKey } from '#server/graph/key-text.ts';
import { jobKeyCharactersMax } from '#server/graph/limits.ts';
import { GraphRefusal, jsonOf, timeOf } from './given-values.ts';
import type { Exports } from './import-code.ts';
import type { AskedJob, JobChange } from './messages.ts';

export type LaterArguments = readonly [
  job: unknown,
  input?: unknown,
  options?: { readonly at?: unknown; readonly key?: unknown } | null,
];

/**
 * A job with a key has its function and the key in the unique `schedule`, as in `#remind KEY`. So the type needs no further
 * property, which would change the digest of every schema. These names sort before `after`, and those of functions do not.
 */
export const keyedNames = { prefix: '#', after: '$' } as const;

/** `nowMs`: the time of a job without `at`. */
export function askedLater(
  app: Exports,
  [job, input, given]: LaterArguments,
  nowMs: number,
): JobChange & { readonly job: AskedJob } {
  const name = exportedName('later', app, job);
  // A time that is missing by mistake, or given in place of the options, must not mean at once.
  const options = given ?? {};
  if (typeof options !== 'object' || options instanceof Date)
    throw new TypeError('later() takes options such as { at }');
  checkOptionNames('later()', options, ['at', 'key']);
  return {
    name: 'key' in options ? keyedName('later', name, options.key) : null,
    job: { function: name, input: jsonOf('later', input), at: timeOf('at' in options ? options.at : new Date(nowMs)) },
  };
}

export function askedCancel(app: Exports, job: unknown, key: unknown): JobChange {
  return { name: keyedName('cancel', exportedName('cancel', app, job), key), job: null };
}

function exportedName(call: string, app: Exports, job: unknown): string {
  const name = typeof job === 'function' ? Object.keys(app).find((each) => app[each] === job) : undefined;
  if (name === undefined) throw new TypeError(`${call}() takes a function that the file exports`);
  return name;
}

/** An entity stands for its id. */
function keyedName(call: string, name: string, given: unknown): string {
  const key = typeof given === 'object' && given !== null && 'id' in given ? given.id : given;
  if (typeof key === 'string' && key.length <= jobKeyCharactersMax && isKeyText(key))
    return storedKey(`${keyedNames.prefix}${name} ${key}`);
  throw new GraphRefusal(
    'BAD_INPUT',
    `${call}: the key must be an entity, or 1 to ${jobKeyCharactersMax} printable characters with single spaces between words`,
  );
}
