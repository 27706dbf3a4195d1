import type { CombinedError } from 'urql';
import { failureOf } from '../connection/failure.ts';
import { Observable } from './observable.ts';

/** The result of an action of the reader. Events of the cluster are shown on the cluster page instead. */
export interface Toast {
  readonly id: number;
  /** `wait`: the result is not known yet. Whoever shows it dismisses it. */
  readonly tone: 'ok' | 'bad' | 'wait';
  readonly text: string;
  /** Details in the monospaced font: `committed #4,828 · n2 · 4.1 ms`. */
  readonly note: string;
  readonly retry: (() => void) | null;
  /** Takes the change back. */
  readonly undo?: (() => void) | undefined;
  readonly undoLabel?: string;
}

const SHOWN_MAX = 3;
const OK_MS = 4_000;
const LONG_MS = 10_000;
/** How long a toast offers to take a change back. */
export const UNDO_MS = LONG_MS;

export const toasts = new Observable<readonly Toast[]>([]);
let lastId = 0;

/** Returns the id of the toast. */
export function showToast(toast: Omit<Toast, 'id'>): number {
  const id = ++lastId;
  const all = [...toasts.get(), { ...toast, id }];
  // The oldest one makes space, but first those that offer nothing.
  const oldest = all.slice(0, -1).find(({ retry }) => retry === null) ?? all[0];
  toasts.set(all.length > SHOWN_MAX ? all.filter((one) => one !== oldest) : all);
  // A toast with a retry button stays until the reader closes it or retries.
  if (toast.retry === null && toast.tone !== 'wait')
    setTimeout(() => dismissToast(id), toast.tone === 'ok' && toast.undo === undefined ? OK_MS : LONG_MS);
  return id;
}

/** Says what did not happen, and why. `otherwise`: the reason if the cluster has answered without an error. */
export function showFailure(
  what: string,
  { error, otherwise = '', retry }: { error: CombinedError | undefined; otherwise?: string; retry: Toast['retry'] },
): void {
  const failure = error && failureOf(error);
  const text = `${what} ${failure?.text ?? otherwise}`.trim();
  showToast({ tone: 'bad', text, note: failure?.code ?? '', retry });
}

/** The page is connected again: what failed because no node answered goes as well, after the time in which it can be tried again. */
export function passOfflineToasts(): void {
  for (const { id, note } of toasts.get()) if (note === 'NO_ANSWER') setTimeout(() => dismissToast(id), LONG_MS);
}

export function dismissToast(id: number): void {
  toasts.set(toasts.get().filter((toast) => toast.id !== id));
}
