/**
 * Returns the one copy of a name that V8 keeps for property keys. Two such strings are compared by their address, and
 * others character by character. Each look-up in the graph compares the names of several types.
 */
export function interned(name: string): string {
  return Object.keys({ [name]: true })[0] ?? name;
}
