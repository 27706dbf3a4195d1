import type { ReactNode } from 'react';
import { PictureInput, PICTURE_SIDE_MAX } from '../social/pictures/picture-input.tsx';
import type { Property } from './entity-types.ts';
import { FileInput, isFileType } from './file-field.tsx';

interface FieldInputProps {
  readonly id?: string;
  /** For a field without a visible label. */
  readonly label?: string | undefined;
  readonly property: Property;
  readonly written: string;
  readonly isInvalid?: boolean;
  readonly describedBy?: string | undefined;
  readonly onWrite: (written: string) => void;
}

/** Longer texts get a field with several lines. */
const LINE_CHARACTERS_MAX = 100;

/** A field for a value of a property. */
export function FieldInput({ property, written, onWrite, isInvalid = false, ...props }: FieldInputProps): ReactNode {
  const { type, values, isList, isRequired } = property;
  const common = {
    id: props.id,
    'aria-label': props.label,
    'aria-invalid': isInvalid,
    'aria-describedby': props.describedBy,
    'aria-required': isRequired,
    value: written,
    onChange: (event: { readonly target: { readonly value: string } }) => onWrite(event.target.value),
  };
  if (type === 'Picture')
    return (
      <PictureInput
        {...props}
        pictures={written.split('\n').filter((line) => line !== '')}
        isList={isList}
        sideMax={PICTURE_SIDE_MAX}
        onChange={(pictures) => onWrite(pictures.join('\n'))}
      />
    );
  if (isFileType(type) && values === null)
    return (
      <FileInput
        {...props}
        paths={written.split('\n').filter((line) => line !== '')}
        isList={isList}
        isPrivate={type === 'PrivateFile'}
        onChange={(paths) => onWrite(paths.join('\n'))}
      />
    );
  const choices = type === 'Boolean' ? ['true', 'false'] : values;
  if (choices !== null && !isList) {
    return (
      <select {...common}>
        {isRequired && written !== '' ? null : <option value="">{isRequired ? 'Choose' : 'no value'}</option>}
        {choices.map((value) => (
          <option key={value}>{value}</option>
        ))}
      </select>
    );
  }
  if (isList || type === 'JSON' || isLong(property, written))
    return (
      <textarea
        {...common}
        dir="auto"
        rows={isList || type === 'JSON' ? 2 : 1}
        className={type === 'JSON' ? 'figure' : undefined}
        placeholder={isList ? `One ${values === null ? 'value' : values.join(' or ')} a line` : undefined}
      />
    );
  if (type === 'DateTime') return <input {...common} type="datetime-local" step="any" />;
  return <input {...common} dir="auto" inputMode={type === 'Int' || type === 'Float' ? 'decimal' : undefined} />;
}

const lines = new Set(['name', 'title', 'label', 'subject', 'handle', 'url']);

/** Whether a text may have several lines. */
function isLong({ type, name, maxLength, isUnique }: Property, written: string): boolean {
  if (type !== 'String' || isUnique) return false;
  if (written.includes('\n') || written.length > LINE_CHARACTERS_MAX) return true;
  return maxLength === null ? !lines.has(name) : maxLength > LINE_CHARACTERS_MAX;
}
