/**
 * How an error names the operation of a command that caused it: `operations[3].properties.age …`, `operations[3]: …` or `operation 3 …`. The log
 * and the messages between nodes hold only the code and the text of a refusal. So the position is a prefix of the text, which this file writes
 * and reads.
 */
import { GraphError } from '../errors.ts';

export function fieldOfOperation(position: number, field: string): string {
  return `operations[${position}].${field}`;
}

export function inOperation(position: number, message: string): string {
  return message.startsWith('properties') ? fieldOfOperation(position, message) : `operations[${position}]: ${message}`;
}

/** The subject of a sentence about an operation. Null: the client has sent no list of operations. */
export function operationName(position: number | null): string {
  return position === null ? 'the mutation' : `operation ${position}`;
}

/**
 * The error in the terms of the client, each of whose operations may stand for several of the command. `clientPosition`: the position in the
 * client's list. Undefined: it has sent no list, so the error names no operation, and names a property as the schema does.
 */
export function renumbered(error: GraphError, clientPosition: ((position: number) => number) | undefined): GraphError {
  const message =
    clientPosition === undefined
      ? error.message
          .replace(/^operations\[\d+\](?:\.|: )/, '')
          .replace(/^properties\./, '')
          .replace(/^operation \d+(?= )/, operationName(null))
      : error.message.replace(/(?<=^operations\[|^operation )\d+/, (position) => `${clientPosition(Number(position))}`);
  return message === error.message ? error : new GraphError(error.code, message, error.details);
}
