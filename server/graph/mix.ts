/** The finalizer of MurmurHash3: every bit of the result depends on every bit of the value. The result is signed. */
export function mix(value: number): number {
  let hash = value;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85eb_ca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2_ae35);
  return hash ^ (hash >>> 16);
}

/** FNV-1a over UTF-16 code units, then mixed. */
export function hashOfText(text: string): number {
  let hash = 0x811c_9dc5;
  for (let position = 0; position < text.length; position++)
    hash = Math.imul(hash ^ text.charCodeAt(position), 0x0100_0193);
  return mix(hash);
}

/** The most names whose hashes are remembered. */
const namesMax = 10_000;
const hashesOfNames = new Map<string, number>();

/** `hashOfText` for names of types, which come again and again. */
export function hashOfName(name: string): number {
  const known = hashesOfNames.get(name);
  if (known !== undefined) return known;
  const hash = hashOfText(name);
  if (hashesOfNames.size < namesMax) hashesOfNames.set(name, hash);
  return hash;
}
