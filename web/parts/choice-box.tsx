import {
  useEffect,
  useId,
  useLayoutEffect,
  useRef,
  useState,
  type ComponentProps,
  type KeyboardEvent,
  type ReactNode,
} from 'react';
import { isComposing } from './keyboard.ts';

export interface Choice {
  readonly key: string;
  readonly shows: ReactNode;
  /** `isOther`: it was taken with Shift. */
  readonly run: (isOther: boolean) => void;
}

interface ChoiceBoxProps extends Omit<ComponentProps<'input'>, 'list'> {
  readonly value: string;
  readonly onWrite: (text: string) => void;
  readonly choices: readonly Choice[];
  /** How many of them can be taken. During a search, the list still ends with what was found for the previous text, which cannot. */
  readonly settled: number;
  /** The name and the class of the list. */
  readonly list: { readonly name: string; readonly className: string };
  readonly isShown?: boolean;
  /** Called by Escape while the list is shown. Without it, Escape has its usual effect. */
  readonly onClose?: () => void;
  /** Lines below the choices. */
  readonly children?: ReactNode;
}

/** The index of the selected choice; null: there is none to take. Arrow keys select another one. */
export function useChosen(props: Pick<ChoiceBoxProps, 'choices' | 'settled' | 'isShown' | 'onClose'>) {
  const { choices, settled, isShown = true, onClose } = props;
  const [at, setAt] = useState(0);
  // Enter was pressed. It is carried out as soon as there is a choice to take.
  const [taking, setTaking] = useState<{ readonly isOther: boolean } | null>(null);
  const last = Math.max(settled - 1, 0);
  const chosen = Math.min(at, last);
  useEffect(() => {
    if (taking === null || chosen >= settled) return;
    setTaking(null);
    choices[chosen]?.run(taking.isOther);
  });
  const onKeyDown = (event: KeyboardEvent<HTMLElement>): void => {
    if (isComposing(event)) return;
    if (event.key === 'ArrowDown') setAt(Math.min(chosen + 1, last));
    else if (event.key === 'ArrowUp') setAt(Math.max(chosen - 1, 0));
    else if (event.key === 'Enter') setTaking({ isOther: event.shiftKey });
    else if (event.key === 'Escape' && onClose !== undefined && isShown) onClose();
    else {
      if (event.key === 'Escape' && onClose !== undefined) event.currentTarget.blur();
      return;
    }
    event.preventDefault();
  };
  return { chosen: isShown && chosen < settled ? chosen : null, setAt, setTaking, onKeyDown };
}

/** A text box with a list of choices, which are taken by keyboard or by a click. */
export function ChoiceBox(props: ChoiceBoxProps): ReactNode {
  const { onWrite, choices, settled: _settled, list, isShown = true, onClose: _onClose, children, ...input } = props;
  const listId = useId();
  const { chosen, setAt, setTaking, onKeyDown } = useChosen(props);
  return (
    <>
      <input
        type="text"
        role="combobox"
        aria-expanded={isShown}
        aria-controls={listId}
        aria-autocomplete="list"
        aria-activedescendant={chosen !== null ? `${listId}-${chosen}` : undefined}
        autoComplete="off"
        spellCheck={false}
        {...input}
        onChange={(event) => {
          setAt(0);
          setTaking(null);
          onWrite(event.target.value);
        }}
        onKeyDown={onKeyDown}
        onBlur={(event) => {
          setTaking(null);
          input.onBlur?.(event);
        }}
      />
      <ChoiceList id={listId} {...{ choices, chosen, list, isShown }}>
        {children}
      </ChoiceList>
    </>
  );
}

type ChoiceListProps = Pick<ChoiceBoxProps, 'id' | 'choices' | 'list' | 'isShown' | 'children'> & {
  readonly chosen: number | null;
};

export function ChoiceList({ id, choices, chosen, list, isShown, children }: ChoiceListProps): ReactNode {
  const element = useRef<HTMLUListElement>(null);
  useLayoutEffect(() => (isShown && element.current ? floatOverDialog(element.current) : undefined));
  return (
    <ul
      ref={element}
      // The box keeps the focus, without which the list might close before the click.
      onMouseDown={(event) => event.preventDefault()}
      id={id}
      role="listbox"
      aria-label={list.name}
      className={list.className}
      hidden={!isShown || (choices.length === 0 && children === undefined)}
    >
      {choices.map(({ key, shows, run }, index) => (
        <li
          key={key}
          id={`${id}-${index}`}
          ref={index === chosen ? keepInView : undefined}
          role="option"
          aria-selected={index === chosen}
          className="picker-option"
          onClick={(event) => run(event.shiftKey)}
        >
          {shows}
        </li>
      ))}
      {children}
    </ul>
  );
}

const GAP_PX = 5;
/** Space for about five choices. */
const BELOW_PX_MIN = 220;

/**
 * A dialog cuts off what reaches beyond it. So there the list is fixed to the window: below its field, or above it if there is little space below.
 * Returns a function that stops following the field.
 */
function floatOverDialog(list: HTMLElement): (() => void) | undefined {
  const field = list.parentElement;
  if (field === null || !list.matches('dialog .picker-list')) return undefined;
  const place = (): void => {
    const { top, bottom, left, width } = field.getBoundingClientRect();
    const below = innerHeight - bottom;
    const isAbove = below < BELOW_PX_MIN && top > below;
    Object.assign(list.style, {
      left: `${left}px`,
      width: `${width}px`,
      top: isAbove ? 'auto' : `${bottom + GAP_PX}px`,
      bottom: isAbove ? `${innerHeight - top + GAP_PX}px` : 'auto',
      maxHeight: `${(isAbove ? top : below) - 2 * GAP_PX}px`,
    });
  };
  place();
  // A dialog is centred, so the field moves when the dialog grows.
  const sizes = new ResizeObserver(place);
  sizes.observe(list.closest('dialog') ?? field);
  addEventListener('scroll', place, true);
  addEventListener('resize', place);
  return () => {
    sizes.disconnect();
    removeEventListener('scroll', place, true);
    removeEventListener('resize', place);
  };
}

/** A line of the list that cannot be chosen. */
export function ChoiceNote({ children }: { readonly children: ReactNode }): ReactNode {
  return (
    <li className="picker-note faint" role="option" aria-selected={false} aria-disabled>
      {children}
    </li>
  );
}

/** The state of a `ChoiceBox` whose list opens while the reader writes in it. `box`: its properties. Without `opensOnFocus`, the list waits for a letter, a click or the arrow key. */
export function usePicker({ opensOnFocus = true } = {}) {
  const [text, setText] = useState('');
  const [isOpen, setIsOpen] = useState(false);
  const close = (): void => setIsOpen(false);
  const onWrite = (next: string): void => {
    setText(next);
    setIsOpen(true);
  };
  const clear = (): void => {
    setText('');
    close();
  };
  const open = (): void => setIsOpen(true);
  const opening = opensOnFocus
    ? { onFocus: open }
    : { onClick: open, onKeyUp: ({ key }: KeyboardEvent) => (key === 'ArrowDown' ? open() : undefined) };
  const box = { value: text, onWrite, ...opening, onBlur: close, onClose: close };
  return { text, isOpen, clear, box };
}

function keepInView(option: HTMLElement | null): void {
  option?.scrollIntoView({ block: 'nearest' });
}
