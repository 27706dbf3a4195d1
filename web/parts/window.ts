import { useCallback, useSyncExternalStore, useEffect } from 'react';

export function useMedia(query: string): boolean {
  const subscribe = useCallback(
    (listener: () => void) => {
      const list = matchMedia(query);
      list.addEventListener('change', listener);
      return () => list.removeEventListener('change', listener);
    },
    [query],
  );
  return useSyncExternalStore(subscribe, () => matchMedia(query).matches);
}

/** Sets the title of the tab. Null: the title is not known yet, and the one that `TopBar` has set for this kind of page stays. */
export function useTitle(title: string | null): void {
  useEffect(() => {
    if (title === null) return undefined;
    const [general, own] = [document.title, `${title} · Instaface`];
    document.title = own;
    // What the page showed may be deleted. The next page may have set its title already.
    return () => {
      if (document.title === own) document.title = general;
    };
  }, [title]);
}
