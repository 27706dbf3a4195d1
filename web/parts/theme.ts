import { Observable, useObservable } from './observable.ts';
import { browserStorage } from './stored.ts';

const THEMES = ['system', 'light', 'dark'] as const;
export type Theme = (typeof THEMES)[number];

const STORAGE_KEY = 'instaface.theme';
const theme = new Observable<Theme>(remembered());
apply(theme.get());

/** Switches to the next theme: system, light, dark. */
export function cycleTheme(): void {
  const next = THEMES[(THEMES.indexOf(theme.get()) + 1) % THEMES.length] ?? 'system';
  theme.set(next);
  browserStorage.setItem(STORAGE_KEY, next);
  apply(next);
}

export function useTheme(): Theme {
  return useObservable(theme);
}

function remembered(): Theme {
  const found = browserStorage.getItem(STORAGE_KEY);
  return THEMES.find((one) => one === found) ?? 'system';
}

/** All colours are `light-dark()` pairs, so one attribute of the root decides. */
function apply(next: Theme): void {
  document.documentElement.dataset['scheme'] = next;
}
