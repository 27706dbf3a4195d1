import { useState, type ReactNode } from 'react';
import { store, stored, tabStorage } from './stored.ts';

type Texts<Field extends string> = Readonly<Record<Field, string>>;

/** What a reader has typed into a form and not saved. */
interface Kept {
  readonly form: string;
  /** Only the fields that the reader has changed. */
  readonly typed: Readonly<Partial<Record<string, string>>>;
  /** All fields as they were saved. For a changed one: when the reader began to change it. */
  readonly saved: Texts<string>;
}

const STORAGE_KEY = 'instaface.unsaved';
/** The number of forms that are kept. The oldest are forgotten first. */
const FORMS_MAX = 20;

/** What readers have typed into forms and not saved, by the name of the form. */
export class UnsavedForms {
  /** Keeps them for the life of the tab. */
  private readonly storage: Pick<Storage, 'getItem' | 'setItem'>;
  private all: readonly Kept[];

  constructor(storage: Pick<Storage, 'getItem' | 'setItem'>) {
    this.storage = storage;
    this.all = (stored(storage, STORAGE_KEY) ?? []) as readonly Kept[];
  }

  get(form: string): Kept | null {
    return this.all.find((one) => one.form === form) ?? null;
  }

  keep(kept: Kept): void {
    const others = this.all.filter(({ form }) => form !== kept.form);
    const isOver = Object.keys(kept.typed).length === 0;
    this.all = isOver ? others : [...others, kept].slice(-FORMS_MAX);
    store(this.storage, STORAGE_KEY, this.all);
  }
}

const forms = new UnsavedForms(tabStorage);

export interface Unsaved<Field extends string> {
  /** What the fields show. */
  readonly fields: Texts<Field>;
  readonly write: (change: Partial<Texts<Field>>) => void;
  /** Call it when the fields are saved. */
  readonly forget: () => void;
  /** `unsaved`: the form was opened with texts of an earlier time. `outdated`: somebody else has changed what the reader's texts replace. */
  readonly found: 'nothing' | 'unsaved' | 'outdated';
  readonly isDiscarded: boolean;
  /** Shows what is saved instead of the texts that were found. The next call takes that back. */
  readonly toggleDiscarded: () => void;
}

/**
 * The fields of a form. They show what is saved, also as that changes, until the reader types into them. What the reader types is kept until
 * it is saved, also if the form is closed, the page is left or loaded again. `form`: names the form and the thing that it changes.
 */
export function useUnsaved<Field extends string>(form: string, saved: Texts<Field>): Unsaved<Field> {
  const changedIn = (typed: Kept['typed']) =>
    Object.entries(typed).filter(([field, text]) => text !== saved[field as Field]);
  const untouched: Kept = { form, typed: {}, saved };
  const [found] = useState(() => {
    const earlier = forms.get(form);
    // The answer to the last attempt may have been lost, and the texts saved.
    return earlier !== null && changedIn(earlier.typed).length > 0 ? earlier : null;
  });
  const [kept, setKept] = useState(found ?? untouched);
  const [discarded, setDiscarded] = useState<Kept | null>(null);
  const set = (next: Kept, aside: Kept | null): void => {
    forms.keep(next);
    setKept(next);
    setDiscarded(aside);
  };
  const isOutdated = changedIn(kept.typed).some(([field]) => kept.saved[field] !== saved[field as Field]);
  return {
    fields: { ...saved, ...kept.typed },
    write: (change) => {
      const typed = Object.fromEntries(changedIn({ ...kept.typed, ...change }));
      const begun = Object.entries(kept.saved).filter(([field]) => Object.hasOwn(kept.typed, field));
      set({ form, typed, saved: { ...saved, ...Object.fromEntries(begun) } }, null);
    },
    forget: () => forms.keep(untouched),
    found: isOutdated ? 'outdated' : (found ?? discarded) === null ? 'nothing' : 'unsaved',
    isDiscarded: discarded !== null,
    toggleDiscarded: () => (discarded === null ? set(untouched, kept) : set(discarded, null)),
  };
}

const TEXTS = {
  unsaved: 'You have not saved this yet.',
  outdated: 'You have not saved this yet, and it was changed elsewhere since. Saving replaces that change.',
};

/** Shown in a form that opens with what the reader typed earlier, or whose texts are outdated. Its button shows what is saved instead, and can be undone. */
export function UnsavedNote({ of }: { readonly of: Omit<Unsaved<string>, 'write'> }): ReactNode {
  if (of.found === 'nothing') return null;
  return (
    <p className="unsaved faint" role="status">
      {of.isDiscarded ? 'Discarded.' : TEXTS[of.found]}{' '}
      <button type="button" className="act" onClick={of.toggleDiscarded}>
        {of.isDiscarded ? 'Undo' : 'Discard'}
      </button>
    </p>
  );
}
