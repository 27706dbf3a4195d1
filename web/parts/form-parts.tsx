import { useId, type ComponentProps, type FormEvent, type ReactNode } from 'react';
import { Problem } from './states.tsx';
import { useAction } from './use-action.ts';

interface FieldProps extends ComponentProps<'input'> {
  readonly label: string;
  readonly onWrite: (text: string) => void;
}

/** A required field and its label, as one row of `.fields`. */
export function Field({ label, onWrite, ...input }: FieldProps): ReactNode {
  const id = useId();
  return (
    <>
      <label htmlFor={id}>{label}</label>
      <input id={id} required {...input} onChange={(event) => onWrite(event.target.value)} />
    </>
  );
}

interface FormEndProps {
  /** The text of the button that sends the form. */
  readonly does: string;
  readonly tone?: 'primary' | 'danger';
  readonly problem: string | null;
  readonly isSending: boolean;
  readonly onCancel: () => void;
}

/** The end of a form: the error message and the buttons. */
export function FormEnd({ does, tone = 'primary', problem, isSending, onCancel }: FormEndProps): ReactNode {
  return (
    <>
      <Problem text={problem} />
      <div className="buttons">
        <button type="submit" className={`button button-${tone}`} aria-disabled={isSending}>
          {does}
        </button>
        <button type="button" className="button" onClick={onCancel}>
          Cancel
        </button>
      </div>
    </>
  );
}

interface ActionFormProps extends Omit<FormEndProps, 'problem' | 'isSending'> {
  /** Rejects with what the form shows as its problem. */
  readonly act: () => Promise<unknown>;
  readonly children: ReactNode;
}

/** The form of a dialog, which does one thing. Without fields, it is a confirmation. */
export function ActionForm({ act, children, ...end }: ActionFormProps): ReactNode {
  const { run, ...state } = useAction();
  const send = (event: FormEvent): void => {
    event.preventDefault();
    run(act);
  };
  return (
    <form className="edit" onSubmit={send}>
      {children}
      <FormEnd {...state} {...end} />
    </form>
  );
}
