import { useCallback, useEffect, useRef, useState, type ReactNode } from 'react';
import { wordFor } from '../../parts/format.ts';

export interface LiveList {
  readonly newCount: number;
  readonly generation: number;
  /** The index that the list was last read at, or null before that. */
  readonly readAt: string | null;
  readonly onReadAt: (index: string) => void;
  readonly onChange: (change: ListChange) => void;
  /** Reads the list from its start again, including the changes held back. */
  readonly showNew: () => void;
}

/**
 * The state of a list that is read once and then only counts new members, until the reader asks to see them. A different `name` stands for
 * a different list, which starts with no changes.
 */
export function useLiveList(name: string): LiveList {
  const [shownName, setShownName] = useState(name);
  const [held, setHeld] = useState(nothingHeldBack);
  const [generation, setGeneration] = useState(0);
  if (shownName !== name) {
    setShownName(name);
    setHeld(nothingHeldBack);
  }
  return {
    newCount: held.added.length,
    generation,
    readAt: held.readAt,
    onReadAt: useCallback((index) => setHeld((before) => readUpTo(before, index)), []),
    onChange: useCallback((change) => setHeld((before) => holdBack(before, change)), []),
    showNew: useCallback(() => setGeneration((before) => before + 1), []),
  };
}

/** Reads again whenever `generation` changes, which happens when the reader asks for the new members. */
export function useGeneration(generation: number, readAgain: () => void): void {
  const shown = useRef(generation);
  useEffect(() => {
    if (shown.current === generation) return;
    shown.current = generation;
    readAgain();
  }, [generation, readAgain]);
}

/** A button with the number of new members. It floats over the list, so that nothing moves when it appears. */
export function NewPill(props: { readonly list: LiveList; readonly one: string; readonly many: string }): ReactNode {
  const { newCount, showNew } = props.list;
  const shown = newCount >= HELD_BACK_MAX ? `${HELD_BACK_MAX}+` : newCount.toString();
  return (
    <div className="new-pill" aria-live="polite">
      {newCount === 0 ? null : (
        <button type="button" className="pill" data-show-new onClick={showNew}>
          <span className="figure">{shown}</span> new {wordFor(newCount, props.one, props.many)}
        </button>
      )}
    </div>
  );
}

/** A change of a list that the reader has not been shown yet. */
export interface ListChange {
  /** Id of the member that was added, changed or removed, after the name of its list if several lists are shown as one. */
  readonly member: string;
  readonly kind: 'ADDED' | 'CHANGED' | 'REMOVED';
  readonly commitIndex: string;
}

/** The changes of a list since it was read. */
export interface HeldBack {
  /** Members that were added and not removed again, oldest first. */
  readonly added: readonly ListChange[];
  /** The latest changes, by name. They are remembered because a change may arrive more than once. */
  readonly seen: ReadonlySet<string>;
  /** The log index at which the list was read. Changes committed up to it are already shown. Null before the first read. */
  readonly readAt: string | null;
}

export const nothingHeldBack: HeldBack = { added: [], seen: new Set(), readAt: null };

/** From this number on, the page says "200+ new". The count starts again when the list is read. */
export const HELD_BACK_MAX = 200;

/**
 * Counts a change instead of applying it, so that a list never moves while it is being read. New members are loaded when the reader asks
 * for them. Some changes are not counted: those that arrive again (a subscription that continues on another node starts with the last
 * commit it saw), those that the list already contains (such as the reader's own), and additions that were undone.
 */
export function holdBack(held: HeldBack, change: ListChange): HeldBack {
  const name = `${change.kind} ${change.member} ${change.commitIndex}`;
  if (held.seen.has(name) || change.kind === 'CHANGED' || isShown(held, change)) return held;
  const seen = new Set([...held.seen, name].slice(-2 * HELD_BACK_MAX));
  const others = held.added.filter((one) => one.member !== change.member);
  if (change.kind === 'REMOVED') return { ...held, added: others, seen };
  if (others.length < held.added.length) return { ...held, seen };
  return { ...held, added: [...held.added, change].slice(-HELD_BACK_MAX), seen };
}

/** The list was read again at this index, so changes up to it are no longer held back. */
export function readUpTo(held: HeldBack, index: string): HeldBack {
  if (held.readAt === index) return held;
  const read = { ...held, readAt: index };
  return { ...read, added: held.added.filter((change) => !isShown(read, change)) };
}

function isShown(held: HeldBack, change: ListChange): boolean {
  return held.readAt !== null && BigInt(change.commitIndex) <= BigInt(held.readAt);
}
