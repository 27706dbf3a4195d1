/** A file or a value that cannot be read, with its line if that is known. */
export class FormatError extends Error {
  override readonly name = 'FormatError';
  readonly line: number | null;

  constructor(cause: string, line: number | null = null) {
    super(cause);
    this.line = line;
  }
}
