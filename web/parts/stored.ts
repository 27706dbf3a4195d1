/**
 * The browser's storages, which only this file touches. A browser that blocks site data throws as soon as one is named,
 * and a full one refuses to write. The values then stay in memory, for as long as the page is open.
 */

type Unsaved = Record<string, string | null>;

/** In the state of the history, while the page is loaded again. */
const CARRIED_KEY = 'instaface.unsaved-items';
const unsaved: Record<'localStorage' | 'sessionStorage', Unsaved> = takeCarried() ?? {
  localStorage: {},
  sessionStorage: {},
};

/** Local storage, which all tabs share. */
export const browserStorage = withFallback('localStorage');
/** Session storage. */
export const tabStorage = withFallback('sessionStorage');

function withFallback(name: keyof typeof unsaved) {
  const own = unsaved[name];
  const write = (key: string, text: string | null): void => {
    try {
      if (text === null) globalThis[name].removeItem(key);
      else globalThis[name].setItem(key, text);
      Reflect.deleteProperty(own, key);
    } catch {
      own[key] = text;
    }
  };
  return {
    getItem: (key: string): string | null => {
      try {
        return Object.hasOwn(own, key) ? (own[key] ?? null) : globalThis[name].getItem(key);
      } catch {
        return null;
      }
    },
    setItem: (key: string, text: string) => write(key, text),
    removeItem: (key: string) => write(key, null),
    removeAll: (prefix: string): void => {
      const keys = Object.keys(own);
      try {
        keys.push(...Object.keys(globalThis[name]));
      } catch {
        // All items are in memory.
      }
      for (const key of keys) if (key.startsWith(prefix)) write(key, null);
    },
    /** Whether the item outlasts a visit to another site. */
    isSaved: (key: string): boolean => !Object.hasOwn(own, key),
  };
}

/** Loads the page again, and keeps what is only in memory, such as a token that was just entered. */
export function reloadPage(): void {
  if (Object.values(unsaved).some((own) => Object.keys(own).length > 0))
    history.replaceState({ ...history.state, [CARRIED_KEY]: unsaved }, '');
  location.reload();
}

function takeCarried(): typeof unsaved | undefined {
  // Only `reloadPage` writes it.
  const { [CARRIED_KEY]: carried, ...others } = (globalThis.history?.state ?? {}) as { [CARRIED_KEY]?: typeof unsaved };
  if (carried !== undefined) history.replaceState(others, '');
  return carried;
}

/** Reads what `store` has kept under this key. Null if there is nothing. */
export function stored(storage: Pick<Storage, 'getItem'>, key: string): unknown {
  try {
    return JSON.parse(storage.getItem(key) ?? 'null');
  } catch {
    return null;
  }
}

export function store(storage: Pick<Storage, 'setItem'>, key: string, value: unknown): void {
  storage.setItem(key, JSON.stringify(value));
}
