import { Search } from 'lucide-react';
import { useEffect, useRef, useState, type ReactNode } from 'react';
import { useQuery } from 'urql';
import { PersonByHandleDocument, SearchPeopleDocument, type PersonLineFragment } from '../../generated/graphql.ts';
import { ChoiceBox, type Choice, usePicker, ChoiceNote } from '../../parts/choice-box.tsx';
import { FoundPerson } from './person-line.tsx';

interface PersonPickerProps {
  readonly label: string;
  readonly placeholder: string;
  readonly onPick: (person: PersonLineFragment) => void;
  /** Whether the key `/` focuses this box. */
  readonly isPageSearch?: boolean;
  /** Opens the list of everybody who matches the text, or of all statuses with it. Absent: only the best matches can be shown. */
  readonly onAll?: (text: string, of?: 'statuses') => void;
  /** A second action for a person in the results, by Shift and Enter or by Shift and a click. */
  readonly other?: { readonly does: string; readonly onPick: (person: PersonLineFragment) => void } | null;
}

/** A search box for people. Escape closes the list of results. */
export function PersonPicker(props: PersonPickerProps): ReactNode {
  const { onPick, onAll, other = null, isPageSearch = false } = props;
  const input = useRef<HTMLInputElement>(null);
  const { text, isOpen, clear, box } = usePicker();
  const search = usePersonSearch(text);
  const { people, isSearching } = search;
  const choiceOf = (key: string, shows: ReactNode, act: Choice['run']): Choice => ({
    key,
    shows,
    run: (isOther) => {
      clear();
      // Otherwise the next key would be typed into the box instead of working as a shortcut.
      input.current?.blur();
      act(isOther);
    },
  });
  const choices = people.map((person) =>
    choiceOf(person.id, <FoundPerson person={person} />, (isOther) =>
      isOther && other !== null ? other.onPick(person) : onPick(person),
    ),
  );
  if (onAll !== undefined) {
    if (people.length > 0) choices.push(choiceOf('all', 'All results', () => onAll(text.trim())));
    const statuses = choiceOf('statuses', `Statuses with ${text.trim()}`, () => onAll(text.trim(), 'statuses'));
    if (text.startsWith('#')) choices.unshift(statuses);
    else choices.push(statuses);
  }
  return (
    <div className="picker">
      <Search size={16} aria-hidden />
      <ChoiceBox
        ref={input}
        aria-label={props.label}
        placeholder={props.placeholder}
        data-search={isPageSearch ? '' : undefined}
        {...box}
        choices={choices}
        settled={isSearching ? 0 : choices.length}
        list={{ name: 'People found', className: 'picker-list' }}
        isShown={isOpen && text.trim() !== ''}
      >
        {people.length === 0 ? <ChoiceNote>{emptyText(search)}</ChoiceNote> : null}
        {other === null || people.length === 0 ? null : (
          <ChoiceNote>
            <kbd>Shift</kbd> <kbd>Enter</kbd> {other.does}
          </ChoiceNote>
        )}
      </ChoiceBox>
      {isPageSearch ? <kbd aria-hidden>/</kbd> : null}
    </div>
  );
}

function emptyText(search: PersonSearch): string {
  if (search.isSearching) return 'Searching';
  return search.hasFailed ? 'Search failed. Try again.' : 'Nobody of that name.';
}

export const AFTER_TYPING_MS = 120;
const FOUND_MAX = 8;

type PersonSearch = ReturnType<typeof usePersonSearch>;

/** Finds people by name, and by handle if the text is a complete one. An empty text gives an empty result. */
export function usePersonSearch(text: string) {
  const wanted = useSettled(text.trim(), AFTER_TYPING_MS);
  const handle = wanted.replace(/^@/, '');
  const pause = handle === '';
  const [byName] = useQuery({ query: SearchPeopleDocument, variables: { text: handle, first: FOUND_MAX }, pause });
  const [byHandle] = useQuery({ query: PersonByHandleDocument, variables: { handle }, pause });
  if (pause) return { exact: null, people: [], isSearching: text.trim() !== '', hasFailed: false };
  const exact = byHandle.data?.user ?? null;
  const named = (byName.data?.search ?? []).filter((person) => person !== null && person.id !== exact?.id);
  return {
    exact,
    people: [...(exact === null ? [] : [exact]), ...named].slice(0, FOUND_MAX),
    isSearching: [byName, byHandle].some(({ fetching, stale }) => fetching || stale) || wanted !== text.trim(),
    hasFailed: byName.error !== undefined && exact === null,
  };
}

/** The value, once it has stayed the same for `ms`. */
export function useSettled(value: string, ms: number): string {
  const [settled, setSettled] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), ms);
    return () => clearTimeout(timer);
  }, [value, ms]);
  return settled;
}
