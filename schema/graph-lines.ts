/** A graph as lines of JSON. An export has these lines, and so has the download of a person's data. */

export interface EntityLine {
  readonly kind: 'entity';
  readonly id: string;
  readonly type: string;
  readonly properties: Readonly<Record<string, unknown>>;
  /** For stored data of 0.4.0: its exports lack it. */
  readonly createdAt?: string;
}

export interface AssociationLine {
  readonly kind: 'association';
  readonly from: string;
  readonly type: string;
  readonly to: string;
  readonly time: string;
  readonly properties: Readonly<Record<string, unknown>>;
}

/** The last line of a file that is whole. */
export interface EndLine {
  readonly kind: 'end';
  readonly entities: number;
  readonly associations: number;
  /** How many files a person's download lacks, if any. */
  readonly filesLeftOut?: number;
}

/** The last line of a download that a node could not finish. */
export interface CutLine {
  readonly kind: 'cut';
  readonly code: string;
  readonly message: string;
}

/** Escapes U+2028 and U+2029. JSON allows them unescaped, but many readers, Node's readline too, end a line there. */
export function jsonLine(line: object): string {
  const text = JSON.stringify(line)
    .replaceAll('\u2028', String.raw`\u2028`)
    .replaceAll('\u2029', String.raw`\u2029`);
  return `${text}\n`;
}
