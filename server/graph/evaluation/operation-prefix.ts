/**
 * Says which operation of a command has caused an error. Programs read `details.position`. People read a prefix of the message:
 * `operations[3].properties.age …`, `operations[3]: …` or `operation 3 …`. The manual shows these forms, so they must stay.
 */
import { GraphError } from '../errors.ts';

/** `problem` is repeated beside the message, and may quote long input. */
const problemCharactersMax = 2_000;

export function fieldOfOperation(position: number, field: string): string {
  return `operations[${position}].${field}`;
}

/** The error as that of one operation among several. */
export function inOperation(position: number, { code, message, details }: GraphError): GraphError {
  const isPath = message.startsWith('properties');
  const prefixed = isPath ? fieldOfOperation(position, message) : `operations[${position}]: ${message}`;
  return new GraphError(code, prefixed, { ...details, position });
}

/** The subject of a sentence about an operation. Null: the client has sent no list of operations. */
export function operationName(position: number | null): string {
  return position === null ? 'the mutation' : `operation ${position}`;
}

/** The error for a caller who has sent one input, and knows nothing of its operations. It names a property as the input does. */
export function errorOfInput(error: unknown): unknown {
  if (!(error instanceof GraphError)) return error;
  const { position, ...details } = error.details;
  const message = withoutPrefix(error, operationName(null));
  return position === undefined && message === error.message ? error : new GraphError(error.code, message, details);
}

/**
 * The error for the sender of a batch, with `operation` and `problem`. Each operation of a batch may stand for several of the command, so
 * `clientPosition` finds its position in the batch.
 */
export function errorOfBatch(error: unknown, clientPosition: (position: number) => number): unknown {
  if (!(error instanceof GraphError)) return error;
  const { position: _, ...rest } = error.details;
  const problem = withoutPrefix(error, 'it');
  const details = { ...rest, problem: problem.slice(0, problemCharactersMax) };
  const position = failedPosition(error);
  if (position === null) return problem === error.message ? error : new GraphError(error.code, error.message, details);
  const operation = clientPosition(position);
  const message = error.message.replace(/(?<=^operations\[|^operation )\d+/, String(operation));
  return new GraphError(error.code, message, { ...details, operation });
}

function failedPosition({ details: { position }, message }: GraphError): number | null {
  if (typeof position === 'number') return position;
  // For stored data of 0.3.0: its recorded refusals have only the prefix.
  const [, digits] = /^(?:operations\[|operation )(\d+)/.exec(message) ?? [];
  return digits === undefined ? null : Number(digits);
}

/** `subject` takes the place of the operation in a sentence about it. */
function withoutPrefix({ message }: GraphError, subject: string): string {
  return message
    .replace(/^(?:operations\[\d+\](?:\.|: ))?(?:properties\.)?/, '')
    .replace(/^operation \d+(?= )/, subject);
}
