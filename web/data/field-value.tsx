import { Link } from '@tanstack/react-router';
import { useState, type ReactNode } from 'react';
import { useMay } from '../connection/token.ts';
import { PicturesInValue } from '../social/pictures/shown-pictures.tsx';
import { beginningOf, countOf, formatTime } from '../parts/format.ts';
import { LinkedText } from '../parts/linked-text.tsx';
import { ExactTime } from '../parts/time.tsx';
import { labelOf, ownLabelOf, type Labelled, type Property } from './entity-types.ts';
import { FileLinks, isFileType } from './file-field.tsx';

const none = <span className="faint">–</span>;

/** A value that is null for those who may not read it, too. Rules do not bind operators. */
function Unreadable(): ReactNode {
  return useMay('operate') ? none : <span className="faint">none, or hidden from you</span>;
}

interface FieldValueProps {
  readonly property: Pick<Property, 'type' | 'isList'> & Partial<Pick<Property, 'isGuarded' | 'isComputed'>>;
  readonly value: unknown;
  readonly isProblem?: boolean;
}

/** The value of a property, as a page shows it. */
export function FieldValue({ property, value, isProblem = false }: FieldValueProps): ReactNode {
  if (value === null || value === undefined) return property.isGuarded === true ? <Unreadable /> : none;
  if (property.isList && Array.isArray(value) && value.length === 0) return none;
  if (isProblem)
    return (
      <span className="written problem" title={stringOrJson(value)}>
        {stringOrJson(value)}
      </span>
    );
  if (property.type === 'Picture' || property.type === 'PrivatePicture')
    return <PicturesInValue value={value}>{stringOrJson(value)}</PicturesInValue>;
  // An enum of the app may be called File too.
  if (isFileType(property.type) && stringOrJson(value).includes('files/')) return <FileLinks value={value} />;
  if (property.type === 'JSON' && typeof value === 'object') return <Json value={value} />;
  if (property.isList && Array.isArray(value)) {
    const texts = value.map(stringOrJson).map((text) => (property.type === 'DateTime' ? formatTime(text) : text));
    return <span className="written">{texts.join(', ')}</span>;
  }
  if (property.type === 'DateTime' && typeof value === 'string') return <ExactTime iso={value} />;
  if (typeof value === 'string')
    return (
      <span className="written" dir="auto">
        <LinkedText text={value} isPost={false} />
      </span>
    );
  // An average has 17 digits.
  if (property.isComputed === true && typeof value === 'number')
    return (
      <span className="figure" title={String(value)}>
        {Math.abs(value) < 1 ? Number(value.toPrecision(3)) : Number(value.toFixed(2))}
      </span>
    );
  return <span className="figure">{stringOrJson(value)}</span>;
}

const UNFOLDED_CHARACTERS_MAX = 60;

/** Long JSON is folded to one line: the length of a list, or the beginning of an object. */
function Json({ value }: { readonly value: object }): ReactNode {
  const [isOpen, setIsOpen] = useState(false);
  const text = JSON.stringify(value);
  if (text.length <= UNFOLDED_CHARACTERS_MAX) return <span className="figure">{text}</span>;
  return (
    <details className="json figure" onToggle={(event) => setIsOpen(event.currentTarget.open)}>
      <summary>
        {Array.isArray(value) ? countOf(value.length, 'item', 'items') : beginningOf(text, UNFOLDED_CHARACTERS_MAX)}
      </summary>
      {isOpen ? (
        <pre className="scroll-box" tabIndex={0}>
          {Array.isArray(value)
            ? `[\n${value.map((item) => `  ${JSON.stringify(item)}`).join(',\n')}\n]`
            : JSON.stringify(value, null, 2)}
        </pre>
      ) : null}
    </details>
  );
}

function stringOrJson(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

interface EntityLinkProps {
  readonly entity: Labelled | null;
  /** The property under whose heading the link stands. No other text then takes the place of its value. */
  readonly under?: Property | null;
}

/** A link to the page of an entity. Null: the association leads to none. */
export function EntityLink({ entity, under = null }: EntityLinkProps): ReactNode {
  if (entity === null) return none;
  return (
    <Link to="/data/$type/$id" params={{ type: entity.__typename, id: entity.id }} className="entity-link" data-open>
      {under === null || ownLabelOf(entity) !== null ? (
        <bdi>{labelOf(entity)}</bdi>
      ) : (
        <i className="faint" title={labelOf(entity)}>
          {under.isGuarded ? 'none, or hidden' : 'none'}
        </i>
      )}
    </Link>
  );
}
