import { useId, useRef, useState, type ComponentProps, type ReactNode } from 'react';
import { handleIn, textParts, tagsIn } from '#server/graph/posts/post-text.ts';
import { ChoiceList, useChosen } from '../../parts/choice-box.tsx';
import { FoundPerson } from './person-line.tsx';
import { usePersonSearch } from './person-picker.tsx';

type MentionBoxProps = ComponentProps<'textarea'> & { readonly onWrite: (text: string) => void };

const LIST = { name: 'People to mention', className: 'picker-list' };

/** A text area that offers people while the reader types a mention. */
export function MentionBox({ onWrite, ...area }: MentionBoxProps): ReactNode {
  const [box, id] = [useRef<HTMLTextAreaElement>(null), useId()];
  // The text up to the caret, while the reader types.
  const [typed, setTyped] = useState('');
  const last = textParts(typed).at(-1);
  const begun = (last?.kind === 'tag' && handleIn(last.text)) || '';
  const { people, isSearching } = usePersonSearch(begun);
  const close = (): void => setTyped('');
  const complete = (handle: string): void => {
    box.current?.setRangeText(`${handle} `, typed.length - begun.length, typed.length, 'end');
    onWrite(box.current?.value ?? '');
    close();
  };
  const choices = people
    // A mention cannot hold every handle.
    .filter(({ handle }) => tagsIn(`@${handle}`)[0] === `@${handle}`)
    .map((person) => ({ key: person.id, shows: <FoundPerson person={person} />, run: () => complete(person.handle) }));
  const isShown = begun !== '' && choices.length > 0;
  const settled = isSearching || !isShown ? 0 : choices.length;
  const { chosen, setAt, setTaking, onKeyDown } = useChosen({ choices, settled, onClose: close });
  return (
    <>
      <textarea
        {...area}
        ref={box}
        aria-autocomplete="list"
        aria-controls={id}
        aria-activedescendant={chosen === null ? undefined : `${id}-${chosen}`}
        onChange={({ target }) => {
          setAt(0);
          setTaking(null);
          setTyped(target.value.slice(0, target.selectionEnd));
          onWrite(target.value);
        }}
        onSelect={({ currentTarget }) => setTyped((now) => (now.length === currentTarget.selectionEnd ? now : ''))}
        onKeyDown={(event) => (event.ctrlKey || event.metaKey ? close() : isShown && onKeyDown(event))}
        onBlur={close}
      />
      <ChoiceList id={id} list={LIST} choices={choices} chosen={chosen} isShown={isShown} />
    </>
  );
}
