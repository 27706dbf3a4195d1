import { ArrowDown, ArrowUp } from 'lucide-react';
import type { ReactNode } from 'react';
import type { Entity } from './entity-documents.ts';
import { labelOfType, listedOf, type EntityType, type Labelled, type Property } from './entity-types.ts';
import { EntityLink, FieldValue } from './field-value.tsx';
import { indexedOf, nextSort } from './list-conditions.ts';

/** A column of a table of entities. */
interface Column {
  readonly name: string;
  readonly description: string | null;
  /** Null: the entity to which a single association leads. */
  readonly property: Pick<Property, 'type' | 'isList'> | null;
}

/** The label is in the first column, which links to the entity. `known`: a field that is the same for all of them. */
function columnsOf(type: EntityType, known: string | undefined): readonly Column[] {
  const label = labelOfType(type);
  const time = { type: 'DateTime', isList: false };
  return [
    ...listedOf(type)
      .filter((property) => property !== label)
      .map((each) => ({ ...each, property: each })),
    ...type.associations
      .filter(({ field, isList }) => !isList && field !== known)
      .map(({ field, description }) => ({ name: field, description, property: null })),
    { name: 'createdAt', description: null, property: time },
    { name: 'updatedAt', description: null, property: time },
  ];
}

interface EntityTableProps {
  readonly type: EntityType;
  /** A field that is left out, since it leads back to the entity that has the list. */
  readonly known?: string | undefined;
  readonly sort?: string | undefined;
  /** Absent: the table has the order of its list. */
  readonly onSort?: (sort: string | undefined) => void;
  /** The properties of the associations that lead to the entities. */
  readonly ofEdge?: readonly Property[];
  /** What a button in the last column of each row does. */
  readonly act?: string | undefined;
  /** The body: a `PagedList` with `columns`. */
  readonly children: (columns: number) => ReactNode;
}

/** Entities of one type, with a column for each property and each single association. */
export function EntityTable({ type, known, sort, onSort, ofEdge = [], act, children }: EntityTableProps): ReactNode {
  const label = labelOfType(type)?.name ?? 'id';
  const sorted = new Set(onSort === undefined ? [] : indexedOf(type).map(({ name }) => name));
  const head = (name: string, description: string | null): ReactNode => {
    const order = sort === name ? 'ascending' : sort === `-${name}` ? 'descending' : undefined;
    const Arrow = order === 'descending' ? ArrowDown : ArrowUp;
    return (
      <th key={name} scope="col" title={description ?? undefined} aria-sort={order}>
        {sorted.has(name) ? (
          <button type="button" className="sort" onClick={() => onSort?.(nextSort(name, sort))}>
            {name}
            {order === undefined ? null : <Arrow size={12} aria-hidden />}
          </button>
        ) : (
          name
        )}
      </th>
    );
  };
  const columns = columnsOf(type, known);
  return (
    <div className="table-frame" role="region" aria-label={`Table of ${type.plural}`} tabIndex={0}>
      <table className="entities">
        <thead>
          <tr>
            {head(label, labelOfType(type)?.description ?? null)}
            {ofEdge.map(({ name, description }) => (
              <th key={`ofEdge ${name}`} scope="col" title={description ?? undefined}>
                {name}
              </th>
            ))}
            {columns.map(({ name, description }) => head(name, description))}
            {act === undefined ? null : (
              <th scope="col">
                <span className="unseen">{act}</span>
              </th>
            )}
          </tr>
        </thead>
        {children(1 + ofEdge.length + columns.length + (act === undefined ? 0 : 1))}
      </table>
    </div>
  );
}

interface CellOptions {
  readonly known?: string | undefined;
  readonly ofEdge?: readonly Property[];
  /** The values of these properties. */
  readonly values?: Readonly<Record<string, unknown>> | undefined;
  readonly act?: ReactNode;
}

/** The cells of an entity, for a table with the same options. */
export function cellsOf(type: EntityType, entity: Entity, options: CellOptions = {}): ReactNode {
  const { known, ofEdge = [], values = {}, act } = options;
  return (
    <>
      <th scope="row">
        <EntityLink entity={entity} />
      </th>
      {ofEdge.map((property) => (
        <td key={`ofEdge ${property.name}`}>
          <FieldValue property={property} value={values[property.name]} />
        </td>
      ))}
      {columnsOf(type, known).map(({ name, property }) => (
        <td key={name}>
          {property === null ? (
            <EntityLink entity={(entity[name] as Labelled | null | undefined) ?? null} />
          ) : (
            <FieldValue property={property} value={entity[name]} />
          )}
        </td>
      ))}
      {act === undefined ? null : <td>{act}</td>}
    </>
  );
}
