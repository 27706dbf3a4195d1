import { ArrowDown, ArrowUp } from 'lucide-react';
import type { ReactNode } from 'react';
import { useLive, type LiveList } from '#server/client/react.ts';
import { graph } from '../connection/page-client.ts';
import { formatKnown } from '../parts/format.ts';
import { EmptyPanel, ErrorPanel, Skeleton } from '../parts/states.tsx';
import type { Page } from '../social/lists/use-held-list.ts';
import { useApp } from './app/use-app.ts';
import { countDocument, type Entity, type ListVariables } from './entity-documents.ts';
import { labelOfType, listedOf, type EntityType, type Labelled } from './entity-types.ts';
import { EntityLink, FieldValue } from './field-value.tsx';
import { indexedOf, nextSort } from './list-conditions.ts';
import { shownProperties } from './shown-fields.ts';

/** A column of a table of entities. */
interface Column {
  readonly description: string | null;
  /** The field that it shows, by which the table may be sorted. */
  readonly field: string;
  readonly cell: (entity: Entity) => ReactNode;
}

/**
 * The columns after the label, which links to the entity. Single associations come first, since they tell whose entity it is.
 * `known`: a field that is the same for all of them.
 */
function useColumns(type: EntityType, known: string | undefined): readonly Column[] {
  const label = labelOfType(type);
  const time = { type: 'DateTime', isList: false };
  const properties = listedOf(type).filter((property) => property !== label);
  return [
    ...type.associations
      .filter(({ field, isList }) => !isList && field !== known)
      .map(({ field, description }) => ({
        description,
        field,
        cell: (entity: Entity) => <EntityLink entity={(entity[field] as Labelled | null | undefined) ?? null} />,
      })),
    ...shownProperties({ type: type.type, properties }, useApp().jobType).map(({ property, isProblem }) => ({
      description: property.description,
      field: property.name,
      cell: (entity: Entity) => <FieldValue {...{ property, isProblem }} value={entity[property.name]} />,
    })),
    ...['createdAt', 'updatedAt'].map((field) => ({
      description: null,
      field,
      cell: (entity: Entity) => <FieldValue property={time} value={entity[field]} />,
    })),
  ];
}

export type Row = Page<Entity>['edges'][number];

interface EntityTableProps {
  readonly rows: readonly Row[];
  readonly type: EntityType;
  /** A field that is left out, since it leads back to the entity that has the list. */
  readonly known?: string | undefined;
  readonly sort?: string | undefined;
  /** Called when the reader sorts by a column. Without it, the table has the order of its list. */
  readonly onSort?: (sort: string | undefined) => void;
  /** Further columns after the label, by their names. */
  readonly added?: readonly (readonly [name: string, cell: (row: Row) => ReactNode])[];
  /** A control before the label of a row. Null: the head of the table. */
  readonly control?: ((entity: Entity | null) => ReactNode) | undefined;
}

/** Entities of one type, with a column for each property and each single association. */
export function EntityTable({ type, known, sort, onSort, rows, added = [], control }: EntityTableProps): ReactNode {
  const label = labelOfType(type)?.name ?? type.singular;
  const sorted = new Set(onSort === undefined ? [] : indexedOf(type).map(({ name }) => name));
  const head = ({ description, field: name }: Omit<Column, 'cell'>, before?: ReactNode): ReactNode => {
    const order = sort === name ? 'ascending' : sort === `-${name}` ? 'descending' : undefined;
    const Arrow = order === 'descending' ? ArrowDown : ArrowUp;
    return (
      <th key={name} scope="col" title={description ?? undefined} aria-sort={order}>
        {before}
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
  const columns = useColumns(type, known);
  return (
    <div className="table-frame" role="region" aria-label={`Table of ${type.plural}`} tabIndex={0}>
      <table className="entities">
        <thead>
          <tr>
            {head({ description: labelOfType(type)?.description ?? null, field: label }, control?.(null))}
            {added.map(([name]) => (
              <th key={name} scope="col">
                {name}
              </th>
            ))}
            {columns.map((column) => head(column))}
          </tr>
        </thead>
        <tbody>
          {rows.map(
            ({ node, ...edge }) =>
              node && (
                <tr key={node.id}>
                  <th scope="row">
                    {control?.(node)}
                    <EntityLink entity={node} under={labelOfType(type)} />
                  </th>
                  {added.map(([name, cell]) => (
                    <td key={name}>{cell({ node, ...edge })}</td>
                  ))}
                  {columns.map((column) => (
                    <td key={column.field}>{column.cell(node)}</td>
                  ))}
                </tr>
              ),
          )}
        </tbody>
      </table>
    </div>
  );
}

/** What follows the rows of a live list: why there are none, or a button for more. */
export function ListEnd({ list, empty }: { readonly list: LiveList<unknown, Row>; readonly empty: string }): ReactNode {
  const { edges, error, hasMore, isLoading, loadMore } = list;
  if (error) return <ErrorPanel error={error} onRetry={loadMore} />;
  if (hasMore)
    return (
      <p className="paged-more">
        <button type="button" className="button" aria-disabled={isLoading} onClick={loadMore}>
          Show more
        </button>
      </p>
    );
  if (isLoading) return <Skeleton rows={12} kind="line" />;
  return edges.length === 0 ? <EmptyPanel>{empty}</EmptyPanel> : null;
}

/** How many entities of a type there are, now and after each change. */
export function Total({
  type,
  ...variables
}: { readonly type: EntityType } & Pick<ListVariables, 'text' | 'where'>): ReactNode {
  const { data, error } = useLive(graph, countDocument(type, variables.text !== undefined), variables);
  return (
    <span className="figure faint" title={error?.message}>
      {formatKnown(error ? null : data?.list?.count)}
    </span>
  );
}
