import { useNavigate } from '@tanstack/react-router';
import { useEffect } from 'react';
import { Observable } from './observable.ts';
import { cycleTheme } from './theme.ts';
import { browserStorage } from './stored.ts';

const STORAGE_KEY = 'instaface.keys';
const SEQUENCE_MS = 1_000;

export const isHelpOpen = new Observable(false);
export const isPaletteOpen = new Observable(false);
/** Whether single-key shortcuts are enabled. They can be turned off because some assistive tools send single keys. */
export const hasKeys = new Observable(browserStorage.getItem(STORAGE_KEY) !== 'off');

export function setKeys(isOn: boolean): void {
  hasKeys.set(isOn);
  browserStorage.setItem(STORAGE_KEY, isOn ? 'on' : 'off');
}

/** When `g` was pressed, which starts a sequence such as `g c`. */
let afterG = -Infinity;

/** Whether this key completes a sequence that `g` has started. Other handlers must then ignore it. */
export function isSecondKey(event: { readonly timeStamp: number }): boolean {
  return event.timeStamp - afterG < SEQUENCE_MS;
}

export function useKeyboard(): void {
  const navigate = useNavigate();
  useEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      if (event.key.toLowerCase() === 'k' && (event.ctrlKey || event.metaKey)) {
        event.preventDefault();
        isPaletteOpen.set(!isPaletteOpen.get());
        return;
      }
      if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) sendForm(event);
      // On a slow network the palette takes a while to appear, and what is typed meanwhile is meant for it.
      if (isPaletteOpen.get() || event.ctrlKey || event.metaKey || event.altKey) return;
      if (!hasKeys.get() || isTyping(event.target)) return;
      const isSecond = isSecondKey(event);
      afterG = -Infinity;
      if (isSecond && event.key === 'g') void navigate({ to: '/' });
      else if (isSecond && event.key === 'd') void navigate({ to: '/data' });
      else if (isSecond && event.key === 'c') void navigate({ to: '/cluster' });
      else if (isSecond && event.key === 'p') void navigate({ to: '/playground' });
      else if (isSecond && event.key === 'b') void navigate({ to: '/bot' });
      else if (event.key === 'g') afterG = event.timeStamp;
      else if (actOn(event.key)) event.preventDefault();
    };
    document.addEventListener('keydown', onKey);
    return () => document.removeEventListener('keydown', onKey);
  }, [navigate]);
}

/** Ctrl+Enter sends the form, also from a field in which Enter begins a new line. */
function sendForm(event: KeyboardEvent): void {
  const form = event.target instanceof HTMLTextAreaElement ? event.target.form : null;
  if (form === null || event.isComposing || event.defaultPrevented) return;
  event.preventDefault();
  form.requestSubmit();
}

/** Runs the shortcut for this key. Returns whether it did anything. */
function actOn(key: string): boolean {
  switch (key) {
    case '/':
      return focusSearch();
    case '?':
      isHelpOpen.set(true);
      return true;
    case 't':
      cycleTheme();
      return true;
    case 'j':
      return walk(1);
    case 'k':
      return walk(-1);
    case 'l':
      return press(currentCard()?.querySelector('[data-like]'));
    case 'o':
      return press(currentCard()?.querySelector('[data-open]'));
    case 'n':
      return press(document.querySelector('[data-show-new]'));
    default:
      return false;
  }
}

function focusSearch(): boolean {
  const box = document.querySelector<HTMLInputElement>('[data-search]');
  box?.focus();
  box?.select();
  return box !== null;
}

function walk(step: 1 | -1): boolean {
  const cards = [...document.querySelectorAll<HTMLElement>('[data-card]')];
  const at = cards.findIndex((card) => card === currentCard());
  const next = cards[at === -1 ? 0 : at + step];
  next?.focus({ preventScroll: true });
  next?.scrollIntoView({ block: 'nearest' });
  return next !== undefined;
}

function currentCard(): HTMLElement | null {
  return document.activeElement?.closest<HTMLElement>('[data-card]') ?? null;
}

function press(element: Element | null | undefined): boolean {
  if (element instanceof HTMLElement) element.click();
  return element instanceof HTMLElement;
}

/**
 * Whether the key belongs to an input method, with which people write Japanese, Chinese or Korean. There, Enter accepts a word, and arrow
 * keys choose one. Safari reports that Enter after the end of the composition, with this key code.
 */
export function isComposing({ nativeEvent }: { readonly nativeEvent: KeyboardEvent }): boolean {
  return nativeEvent.isComposing || nativeEvent.keyCode === 229;
}

function isTyping(target: EventTarget | null): boolean {
  return (
    target instanceof HTMLElement && target.closest('input, textarea, select, dialog[open], [contenteditable]') !== null
  );
}
