/** Whether an Accept-Encoding header names the coding, and not with `q=0`. */
export function acceptsCoding(header = '', coding: string): boolean {
  return header.split(',').some((part) => {
    const [name = '', quality = ''] = part.toLowerCase().split(';');
    return name.trim() === coding && !/^ *q=0(\.0*)? *$/.test(quality);
  });
}

/** Whether bodies of this media type are text, which gets smaller. */
export function isCompressible(type: string): boolean {
  return /^(text\/|[^;]*[/+](json|javascript|xml)\b)/i.test(type);
}
