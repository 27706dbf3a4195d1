import { useState, type ReactNode } from 'react';
import { store, stored, tabStorage } from './stored.ts';

type Texts<Field extends string> = Readonly<Record<Field, string>>;

/** What a reader has typed into a form and not saved. */
interface Kept {
  readonly form: string;
  /** Only the fields that the reader has changed. */
  readonly typed: Readonly<Partial<Record<string, string>>>;
  /** All fields as they were saved when the reader began. */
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
  /** The form was opened with texts of an earlier time. `outdated`: what they replace has been changed since by somebody else. */
  readonly found: 'nothing' | 'unsaved' | 'outdated';
  readonly isDiscarded: boolean;
  /** Shows what is saved instead of the texts that were found. The next call takes that back. */
  readonly toggleDiscarded: () => void;
}

/**
 * The fields of a form, which begin with what is saved. What the reader types is kept until it is saved, also if the form is closed, the
 * page is left or loaded again. `form`: names the form and the thing that it changes.
 */
export function useUnsaved<Field extends string>(form: string, savedNow: Texts<Field>): Unsaved<Field> {
  const [saved] = useState(savedNow);
  const [found] = useState(() => {
    const kept = forms.get(form);
    // The answer to the last attempt may have been lost, and the texts saved.
    const isSaved = Object.entries(kept?.typed ?? {}).every(([field, text]) => text === saved[field as Field]);
    return isSaved ? null : kept;
  });
  const [typed, setTyped] = useState(found?.typed ?? {});
  const [discarded, setDiscarded] = useState<Kept['typed'] | null>(null);
  const set = (next: Kept['typed']): void => {
    const changed = Object.entries(next).filter(([field, text]) => text !== saved[field as Field]);
    forms.keep({ form, typed: Object.fromEntries(changed), saved });
    setTyped(next);
  };
  const isOutdated = Object.keys(found?.typed ?? {}).some((field) => found?.saved[field] !== saved[field as Field]);
  return {
    fields: { ...saved, ...typed },
    write: (change) => {
      set({ ...typed, ...change });
      setDiscarded(null);
    },
    forget: () => forms.keep({ form, typed: {}, saved }),
    found: found === null ? 'nothing' : isOutdated ? 'outdated' : 'unsaved',
    isDiscarded: discarded !== null,
    toggleDiscarded: () => {
      set(discarded ?? {});
      setDiscarded(discarded === null ? typed : null);
    },
  };
}

const TEXTS = {
  unsaved: 'You have not saved this yet.',
  outdated: 'You have not saved this yet, and it was changed elsewhere since. Saving replaces that change.',
};

/** Shown in a form that opens with what the reader typed earlier. Its button shows what is saved instead, and can be undone. */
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
