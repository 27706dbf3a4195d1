/** A location in a text. Line and column count from 1, as editors show them. */
export interface TextLocation {
  readonly line: number;
  readonly column?: number;
}

/** A file that cannot be read as what it should be. The message is one line: `edges.txt, line 3, column 7: ` and the reason. */
export class TextFileError extends Error {
  readonly code = 'BAD_FILE';
  readonly file: string;
  readonly location: TextLocation | null;
  readonly reason: string;

  constructor(file: string, reason: string, location: TextLocation | null = null) {
    super(`${[file, ...(location === null ? [] : [locationText(location)])].join(', ')}: ${reason}`);
    this.name = 'TextFileError';
    this.file = file;
    this.location = location;
    this.reason = reason;
  }
}

/** `line 3, column 7` */
function locationText({ line, column }: TextLocation): string {
  return column === undefined ? `line ${line}` : `line ${line}, column ${column}`;
}

/** The location after this text, which is the beginning of a file or of the line `firstLine`. */
export function locationAfter(text: string, firstLine = 1): Required<TextLocation> {
  const lines = text.split(/\r\n|\n|\r/);
  return { line: firstLine + lines.length - 1, column: (lines.at(-1) ?? '').length + 1 };
}
