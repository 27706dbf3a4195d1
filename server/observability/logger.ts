import { pino, type DestinationStream, type Logger } from 'pino';
import { withSourceLines } from './source-lines.ts';

/** Where the parts of the server write what happens. A pino logger fits. Each part asks only for the levels that it uses. */
export interface Log {
  debug(fields: object, message: string): void;
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
  error(fields: object, message: string): void;
}

interface LoggerOptions {
  readonly level: 'debug' | 'info' | 'warn' | 'error' | 'silent';
  readonly node: string;
  readonly cluster: string;
  /** Default: standard output, written before the call returns, so the last line before a crash is there. */
  readonly destination?: DestinationStream;
}

/** Names of fields whose values never belong in a log, at the top and one level down. */
const secretFields = [
  'secret',
  'clusterSecret',
  'password',
  'token',
  'authorization',
  'cookie',
  'peerTls',
  'databaseUrl',
  'redisUrl',
];

/** Writes one JSON object per line: time, level, node, cluster, the caller's fields, `msg`. */
export function createLogger(options: LoggerOptions): Logger {
  const settings = {
    level: options.level,
    base: { node: options.node, cluster: options.cluster },
    timestamp: pino.stdTimeFunctions.isoTime,
    formatters: { level: (label: string) => ({ level: label }) },
    serializers: { err: describeError, error: describeError, reason: cleanText, url: cleanText },
    redact: { paths: [...secretFields, ...secretFields.map((field) => `*.${field}`)], censor: '(not logged)' },
  };
  return pino(settings, options.destination ?? standardOutput());
}

/** Lines that cannot be written are kept in memory up to this size. Further ones are lost. */
const unwrittenCharactersMax = 1024 * 1024;

/**
 * A line that cannot be written, for example on a full disk, is tried again with the next one. The error must not reach the caller: it
 * would end the node for a reason that has nothing to do with its work.
 */
function standardOutput(): DestinationStream {
  const output = pino.destination({ dest: 1, sync: true, maxLength: unwrittenCharactersMax });
  output.on('error', () => undefined);
  // After a fatal line, pino would call `flushSync`, which tries for ever on a full disk.
  return { write: (line) => output.write(line) };
}

function cleanText(value: unknown): unknown {
  return typeof value === 'string' ? withoutCredentials(value) : value;
}

interface DescribedError {
  readonly type: string;
  readonly message: string;
  readonly code?: string;
  readonly stack?: string;
  readonly cause?: DescribedError;
}

const causesMax = 5;

/** Copies name, code, message, stack and causes only: drivers attach statements with users' data, and passwords, to their errors. */
function describeError(error: unknown, depth = 0): DescribedError {
  // An error of another thread or process arrives as a plain object.
  const { name = 'Error', message, code, stack, cause }: Partial<Record<keyof Error | 'code', unknown>> = error ?? {};
  if (typeof message !== 'string') return { type: typeof error, message: withoutCredentials(String(error)) };
  return {
    type: String(name),
    message: withoutCredentials(message),
    ...(typeof code === 'string' && { code }),
    ...(typeof stack === 'string' && { stack: withoutCredentials(withSourceLines(stack)) }),
    ...(cause !== undefined && depth < causesMax && { cause: describeError(cause, depth + 1) }),
  };
}

/** `mysql://user:password@host` → `mysql://host`, wherever it stands in the text. */
export function withoutCredentials(text: string): string {
  if (!text.includes('@')) return text;
  return text.replaceAll(/([a-z][a-z0-9+.-]*:\/\/)[^\s/@]*(?:@[^\s/@]*)*@/gi, '$1');
}
