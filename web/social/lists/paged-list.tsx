import { useLocation } from '@tanstack/react-router';
import { useEffect, useState, type ReactNode } from 'react';
import { createRequest, type TypedDocumentNode } from 'urql';
import { readAnswer } from '../../connection/answers.ts';
import { useSteadyQuery } from '../../connection/steady-query.ts';
import { EmptyPanel, ErrorPanel, Skeleton } from '../../parts/states.tsx';
import { useGeneration, type LiveList } from './live-list.tsx';

/** One page of a list as the API gives it. */
export interface Page<Node> {
  readonly edges: readonly {
    readonly cursor: string;
    /** When the edge was created. Absent if the list is not one of associations. */
    readonly time?: string;
    /** Those of the association, if the query asks for them. */
    readonly properties?: Readonly<Record<string, unknown>>;
    readonly node: Node | null;
  }[];
  readonly pageInfo: { readonly hasNextPage: boolean; readonly endCursor: string | null };
}

interface PageVariables {
  readonly first: number;
  readonly after: string | null;
}

export interface PagedListProps<Data, Variables, Node> {
  readonly document: TypedDocumentNode<Data, Variables>;
  readonly variables: Omit<Variables, keyof PageVariables>;
  /** The list in a response; null if it could not be read or its entity does not exist. */
  readonly pick: (data: Data) => Page<Node> | null | undefined;
  /** `time`: when the edge was created. */
  readonly render: (node: Node, time: string) => ReactNode;
  readonly empty: ReactNode;
  /** The button that loads the next page. Default: `Show older`. */
  readonly more?: string;
  readonly skeleton: 'card' | 'line';
  /** Counts new members, and says when the reader asks for them. It receives the log index at which the first page was read. */
  readonly list?: LiveList;
}

const PAGE_SIZE = 20;
/** How many pages of a list are open, by history entry, so that Back restores the length of the list. */
const openPages = new Map<string, number>();
/** By list, the log index at which its first page in the cache was read. */
const readIndexes = new Map<number, string>();
const KEPT_MAX = 100;

/** The latest entry is the last one. The oldest is forgotten first. */
function keep<Key, Value>(kept: Map<Key, Value>, key: Key, value: Value): void {
  kept.delete(key);
  kept.set(key, value);
  const [oldest] = kept.keys();
  if (kept.size > KEPT_MAX && oldest !== undefined) kept.delete(oldest);
}

/**
 * A list that loads further pages on request. Each page starts at the current end of the one before it, so there are no gaps. Back shows the
 * list as the reader left it, so that they find their position again.
 */
export function PagedList<Data, Variables, Node>(props: PagedListProps<Data, Variables, Node>): ReactNode {
  const entry = useLocation({ select: (location) => location.state.__TSR_key ?? '' });
  const { key: listKey } = createRequest(props.document, props.variables as Variables & Record<string, unknown>);
  const key = `${entry} ${listKey}`;
  const [isKept] = useState(() => openPages.has(key) && readIndexes.has(listKey));
  const [depth, setDepth] = useState(() => openPages.get(key) ?? 1);
  useEffect(() => keep(openPages, key, depth), [key, depth]);
  return (
    <ol className="paged">
      <PageOf
        {...props}
        listKey={listKey}
        isKept={isKept}
        after={null}
        depth={depth}
        onDeepen={() => setDepth(depth + 1)}
      />
    </ol>
  );
}

interface PageProps<Data, Variables, Node> extends PagedListProps<Data, Variables, Node> {
  readonly after: string | null;
  readonly depth: number;
  readonly listKey: number;
  /** The first page is shown from the cache, without reading it again. */
  readonly isKept: boolean;
  readonly onDeepen: () => void;
}

function PageOf<Data, Variables, Node>(props: PageProps<Data, Variables, Node>): ReactNode {
  const { after, listKey, isKept } = props;
  const { generation = 0, onReadAt } = props.list ?? {};
  const isHead = after === null;
  const [result, readAgain] = useSteadyQuery({
    query: props.document,
    variables: { ...props.variables, first: PAGE_SIZE, after } as Variables & PageVariables,
    requestPolicy: isHead && !isKept ? 'cache-and-network' : 'cache-first',
  });
  useGeneration(isHead ? generation : 0, readAgain);
  const answeredAt = readAnswer(result.extensions)?.index;
  useEffect(() => {
    if (!isHead) return;
    if (answeredAt !== undefined) keep(readIndexes, listKey, answeredAt);
    // After Back, this is the index of the earlier read.
    const readAt = answeredAt ?? (isKept ? readIndexes.get(listKey) : undefined);
    if (readAt !== undefined) onReadAt?.(readAt);
  }, [isHead, listKey, isKept, answeredAt, onReadAt]);

  const page = (result.data === undefined ? null : props.pick(result.data)) ?? null;
  const { error, fetching } = result;
  if (page === null) {
    return (
      <li>
        {error === undefined ? null : <ErrorPanel error={error} onRetry={readAgain} />}
        {error === undefined && fetching ? <Skeleton rows={12} kind={props.skeleton} /> : null}
        {error === undefined && !fetching ? <EmptyPanel>{props.empty}</EmptyPanel> : null}
      </li>
    );
  }
  const { hasNextPage, endCursor } = page.pageInfo;
  if (isHead && page.edges.length === 0 && (!hasNextPage || endCursor === null)) {
    return (
      <li>
        <EmptyPanel>{props.empty}</EmptyPanel>
      </li>
    );
  }
  return (
    <>
      {page.edges.map((edge) => (
        <li key={edge.cursor}>{edge.node === null ? null : props.render(edge.node, edge.time ?? '')}</li>
      ))}
      {hasNextPage && endCursor !== null && props.depth > 1 ? (
        <PageOf {...props} after={endCursor} depth={props.depth - 1} />
      ) : null}
      {hasNextPage && props.depth === 1 ? (
        <li className="paged-more">
          <button type="button" className="button" onClick={props.onDeepen}>
            {props.more ?? 'Show older'}
          </button>
        </li>
      ) : null}
    </>
  );
}
