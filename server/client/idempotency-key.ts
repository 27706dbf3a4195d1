/**
 * Makes an idempotency key: a UUID of version 7 (RFC 9562), which begins with its time. The package `uuid` would add half a kilobyte to each
 * page, and needs `crypto`.
 */
export function newKey(timeMs = Date.now()): string {
  const time = Math.floor(timeMs).toString(16).padStart(12, '0');
  const rest = '7xxx-yxxx-xxxxxxxxxxxx'.replace(/[xy]/g, (digit) =>
    (digit === 'x' ? randomDigit() : 8 + (randomDigit() % 4)).toString(16),
  );
  return `${time.slice(0, 8)}-${time.slice(8)}-${rest}`;
}

function randomDigit(): number {
  // React Native has no `crypto`. A key must be unique, but need not be secret.
  const [byte = 256 * Math.random()] = typeof crypto === 'undefined' ? [] : crypto.getRandomValues(new Uint8Array(1));
  return byte & 15;
}
