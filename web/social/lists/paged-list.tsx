import { useEffect, useRef, type ReactNode } from 'react';
import { createRequest } from 'urql';
import { wordFor } from '../../parts/format.ts';
import { EmptyPanel, ErrorPanel, Skeleton } from '../../parts/states.tsx';
import { NEW_MAX, useHeldList, type Edge, type HeldListOptions } from './use-held-list.ts';

export interface PagedListProps<Data, Variables, Node> extends HeldListOptions<Data, Variables, Node> {
  readonly render: (node: Node, edge: Edge<Node>) => ReactNode;
  readonly empty: ReactNode;
  /** What one new entry is called, and what several are. */
  readonly news: readonly [one: string, many: string];
  readonly skeleton: 'card' | 'line';
}

/** A live list that loads further pages on request. Changes and removals are shown at once, and new entries when the reader asks for them. */
export function PagedList<Data, Variables, Node>(props: PagedListProps<Data, Variables, Node>): ReactNode {
  const { key } = createRequest(props.document, props.variables as never);
  return <OneList key={key} name={String(key)} {...props} />;
}

function OneList<Data, Variables, Node>(props: PagedListProps<Data, Variables, Node> & { readonly name: string }) {
  const { edges, error, hasMore, loadMore, newCount, showNew } = useHeldList(props.name, props);
  const list = useRef<HTMLOListElement>(null);
  const isAsked = useRef(false);
  // The new entries come into view, wherever the reader has scrolled to.
  useEffect(() => {
    if (!isAsked.current) return;
    isAsked.current = false;
    for (const gap of list.current?.querySelectorAll('[data-gap]') ?? []) gap.remove();
    list.current?.firstElementChild?.scrollIntoView({ block: 'nearest' });
  }, [edges]);
  const ask = (): void => {
    isAsked.current = true;
    showNew();
  };
  return (
    <>
      <NewPill onClick={ask}>
        {newCount === 0 ? null : (
          <>
            <span className="figure">{newCount < NEW_MAX ? newCount : `${NEW_MAX}+`}</span> new{' '}
            {wordFor(newCount, ...props.news)}
          </>
        )}
      </NewPill>
      <ol ref={list} className="paged">
        {edges?.map((edge) => (
          <li key={edge.cursor} ref={leaveGap}>
            {edge.node === null ? null : props.render(edge.node, edge)}
          </li>
        ))}
        {error !== undefined ? (
          <li>
            <ErrorPanel error={error} onRetry={loadMore} />
          </li>
        ) : hasMore ? (
          <li className="paged-more">
            <button type="button" className="button" onClick={loadMore}>
              {props.isSearch ? 'Show more' : 'Show older'}
            </button>
          </li>
        ) : edges?.length ? null : (
          <li>{edges ? <EmptyPanel>{props.empty}</EmptyPanel> : <Skeleton rows={12} kind={props.skeleton} />}</li>
        )}
      </ol>
    </>
  );
}

/** A row that goes from under the pointer, or from above it, leaves a gap until the pointer is off the list. So no click meets another entry. */
function leaveGap(row: HTMLLIElement): () => void {
  return () => {
    if (!row.matches(':hover, :has(~ :hover)')) return;
    const gap = document.createElement('li');
    gap.dataset['gap'] = '';
    gap.style.blockSize = `${row.offsetHeight}px`;
    row.before(gap);
    row.parentElement?.addEventListener('pointerleave', () => gap.remove(), { once: true });
  };
}

/** A button that says what is new, if anything is. It floats over the list, so that nothing moves when it appears. */
export function NewPill(props: { readonly children: ReactNode; readonly onClick: () => void }): ReactNode {
  return (
    <div className="new-pill" aria-live="polite">
      {props.children === null ? null : <button type="button" className="pill" data-show-new {...props} />}
    </div>
  );
}
