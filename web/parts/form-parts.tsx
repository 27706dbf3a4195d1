import { useId, type ComponentProps, type ReactNode } from 'react';
import { Problem } from './states.tsx';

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
  readonly problem: string | null;
  readonly isSending: boolean;
  readonly onCancel: () => void;
}

/** The end of a form: the error message and the buttons. */
export function FormEnd({ does, problem, isSending, onCancel }: FormEndProps): ReactNode {
  return (
    <>
      <Problem text={problem} />
      <div className="buttons">
        <button type="submit" className="button button-primary" aria-disabled={isSending}>
          {does}
        </button>
        <button type="button" className="button" onClick={onCancel}>
          Cancel
        </button>
      </div>
    </>
  );
}
