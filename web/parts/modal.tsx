import { X } from 'lucide-react';
import { useLayoutEffect, useRef, type ReactNode } from 'react';
import '../styles/dialogs.css';
import { IconButton } from './icon-button.tsx';

export interface ModalProps {
  readonly title: string;
  /** Sets the focus to the first field instead of the close button. A button counts as a field inside `data-first-field`. */
  readonly isWrittenIn?: boolean;
  readonly onClose: () => void;
  readonly children: ReactNode;
}

/**
 * A modal dialog. The browser keeps the focus in it and restores it afterwards. Escape and Back close it, and so does a click outside, unless
 * the reader has changed a form in it: such a click is often a mistake. Forms keep what is written in them (`useUnsaved`).
 */
export function Modal(props: ModalProps): ReactNode {
  const { isWrittenIn = false } = props;
  const dialog = useRef<HTMLDialogElement>(null);
  const isPressedOutside = useRef(false);
  const isChanged = useRef(false);
  useLayoutEffect(() => {
    const { current } = dialog;
    current?.showModal();
    if (isWrittenIn)
      current?.querySelector<HTMLElement>('input:not([hidden]), textarea, [data-first-field] button')?.focus();
    const close = (): void => current?.close();
    // Back leads to another page, to which the dialog does not belong.
    addEventListener('popstate', close);
    return () => {
      removeEventListener('popstate', close);
      // Closed before it is removed, because removing an open dialog loses the focus.
      close();
    };
  }, [isWrittenIn]);
  return (
    <dialog
      ref={dialog}
      className="modal"
      aria-label={props.title}
      // The `close` event arrives later, and by then the dialog may be open again.
      onClose={(event) => (event.currentTarget.open ? undefined : props.onClose())}
      onInput={({ target }) => {
        isChanged.current ||= target instanceof Element && target.closest('form') !== null;
      }}
      onPointerDown={(event) => {
        isPressedOutside.current = event.target === event.currentTarget;
      }}
      onClick={(event) => {
        // When a reader selects text and releases the button outside, the browser reports a click on the dialog, too.
        const isOutside = event.target === event.currentTarget && isPressedOutside.current;
        if (isOutside && !isChanged.current) dialog.current?.close();
      }}
    >
      <div className="modal-body">
        <header className="modal-head">
          <h2>{props.title}</h2>
          <IconButton icon={X} size={16} label="Close" onClick={() => dialog.current?.close()} />
        </header>
        {props.children}
      </div>
    </dialog>
  );
}
