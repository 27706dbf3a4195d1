import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import { EmptyPanel, Pending } from '../parts/states.tsx';
import type { EntityType } from './entity-types.ts';
import { useEntityTypes } from './use-entity-types.ts';

/** A page about one entity type, beside links to the others. */
export function OfType(props: {
  readonly name: string;
  readonly children: (type: EntityType, types: readonly EntityType[]) => ReactNode;
}): ReactNode {
  const { types, isReady, error } = useEntityTypes();
  const type = types.find((each) => each.type === props.name);
  return (
    <div className="page data-page">
      <nav className="types" aria-label="Entity types">
        {types.map((each) => (
          <Link
            key={each.type}
            to="/data/$type"
            params={{ type: each.type }}
            activeOptions={{ includeSearch: false }}
            ref={each === type ? showInRow : undefined}
          >
            {each.type}
          </Link>
        ))}
      </nav>
      <div className="data-main">
        {type === undefined ? null : props.children(type, types)}
        {isReady ? null : <Pending rows={12} error={error} />}
        {isReady && type === undefined ? (
          <EmptyPanel>
            <h1>Type not found</h1>
            <p>
              The schema declares no entity type <span className="figure">{props.name}</span>.
            </p>
            <Link to="/data">All types</Link>
          </EmptyPanel>
        ) : null}
      </div>
    </div>
  );
}

/** On a narrow screen the types are one row, which is scrolled to the open one. The page itself must not scroll. */
function showInRow(link: HTMLElement | null): (() => void) | undefined {
  const row = link?.parentElement;
  if (!link || !row) return undefined;
  const sizes = new ResizeObserver(() => {
    row.scrollLeft = link.offsetLeft - row.offsetLeft - (row.clientWidth - link.offsetWidth) / 2;
  });
  sizes.observe(row);
  return () => sizes.disconnect();
}
