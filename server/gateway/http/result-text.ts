import { JsonText } from '../execution/answer-parts.ts';

interface Result {
  readonly data?: unknown;
  readonly errors?: unknown;
  readonly extensions?: unknown;
}

/** The result as JSON, without parsing its data. Null: the data is no text yet, or there are errors, which each protocol writes in its own way. */
export function resultText({ data, errors, extensions = {} }: Result): string | null {
  if (!(data instanceof JsonText) || errors !== undefined) return null;
  return `{"data":${data.text},"extensions":${JSON.stringify(extensions)}}`;
}
