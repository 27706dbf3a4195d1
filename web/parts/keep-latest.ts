const KEPT_MAX = 100;

/** Sets a value in a map of a bounded size. The entry that was set longest ago is forgotten first. */
export function keepLatest<Key, Value>(kept: Map<Key, Value>, key: Key, value: Value): void {
  kept.delete(key);
  kept.set(key, value);
  const [oldest] = kept.keys();
  if (kept.size > KEPT_MAX && oldest !== undefined) kept.delete(oldest);
}
