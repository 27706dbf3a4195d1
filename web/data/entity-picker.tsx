import { X } from 'lucide-react';
import { useMemo, type ReactNode } from 'react';
import { flushSync } from 'react-dom';
import { ChoiceBox, usePicker, ChoiceNote } from '../parts/choice-box.tsx';
import { IconButton } from '../parts/icon-button.tsx';
import { useEntitySearch } from './entity-search.ts';
import {
  labelOf,
  numberedName,
  readReference,
  writeReference,
  type EntityType,
  type Labelled,
} from './entity-types.ts';

const FOUND_OF_EACH = 8;

interface EntityPickerProps {
  readonly id?: string;
  readonly label: string;
  /** The names of the types to choose from. */
  readonly among: readonly string[];
  readonly types: readonly EntityType[];
  /** The chosen entity (`writeReference`). */
  readonly written: string;
  /** False: the list would cover something that the reader wants to see first. */
  readonly opensOnFocus?: boolean;
  readonly isInvalid?: boolean;
  readonly describedBy?: string | undefined;
  readonly onWrite: (written: string) => void;
}

/** A field that refers to an entity. It is found by its words or its label. */
export function EntityPicker(props: EntityPickerProps): ReactNode {
  const { label, written } = props;
  const onWrite = (next: string): void => {
    // The control that has the focus is replaced.
    const row = document.activeElement?.closest('.form-row, form');
    flushSync(() => props.onWrite(next));
    row?.querySelector<HTMLElement>(next === '' ? '.picker input' : '.chosen button')?.focus();
  };
  const chosen = readReference(written);
  if (chosen === null) return <SearchBox {...props} onWrite={onWrite} />;
  return (
    <span className="chosen">
      <bdi>{chosen.label}</bdi>
      <IconButton icon={X} size={14} id={props.id} label={`Choose another ${label}`} onClick={() => onWrite('')} />
    </span>
  );
}

function SearchBox(props: EntityPickerProps): ReactNode {
  const { among: names, types, onWrite, opensOnFocus = true } = props;
  const { text, isOpen, clear, box } = usePicker({ opensOnFocus });
  const among = useMemo(() => types.filter(({ type }) => names.includes(type)), [types, names]);
  const search = { among, types, first: FOUND_OF_EACH, isPaused: !isOpen };
  const { entities, isSearching, hasFailed } = useEntitySearch(text, search);
  const choices = entities.map((entity) => ({
    key: entity.id,
    shows: <FoundEntity entity={entity} />,
    run: () => {
      clear();
      onWrite(writeReference(entity));
    },
  }));
  return (
    <div className="picker">
      <ChoiceBox
        id={props.id}
        aria-label={props.label}
        aria-invalid={props.isInvalid}
        aria-describedby={props.describedBy}
        placeholder={`Find ${names.join(' or ')}`}
        {...box}
        choices={choices}
        settled={isSearching ? 0 : choices.length}
        list={{ name: 'Found', className: 'picker-list' }}
        isShown={isOpen}
      >
        {choices.length === 0 ? (
          <ChoiceNote>{isSearching ? 'Searching' : hasFailed ? 'Search failed. Try again.' : 'No matches.'}</ChoiceNote>
        ) : null}
      </ChoiceBox>
    </div>
  );
}

/** An entity among others to choose from. */
export function FoundEntity({ entity }: { readonly entity: Labelled }): ReactNode {
  return (
    <>
      <bdi className="person-name">{labelOf(entity)}</bdi>
      <span className="figure faint">{numberedName(entity)}</span>
    </>
  );
}
