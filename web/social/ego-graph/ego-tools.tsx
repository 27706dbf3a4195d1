import { Link } from '@tanstack/react-router';
import { Expand, List, Minus, Network, Plus } from 'lucide-react';
import type { ComponentProps, ReactNode } from 'react';
import { formatCount } from '../../parts/format.ts';
import { IconButton } from '../../parts/icon-button.tsx';
import { hide, pin, searchThere, zoomed, ZOOM_MAX, type EgoView, type Point } from './ego-view.ts';
import { detailsOf, nameOf, totalsOf, type MapPerson } from './map-people.ts';

interface ToolsProps {
  readonly view: EgoView;
  readonly onChange: (next: EgoView) => void;
}

/** The controls of the picture: friends or friends of friends; reset, zoom, full screen, and the switch between graph and list. */
export function EgoTools({ view, onChange }: ToolsProps): ReactNode {
  const { hops, zoom, middle, pins, hidden, as } = view;
  const isList = as === 'list';
  const zoomBy = (step: 1 | -1): void => onChange(zoomed(view, step));
  return (
    <div className="tools ego-tools" role="toolbar" aria-label="Graph">
      <div className="choice">
        {([1, 2] as const).map((one) => (
          <button key={one} type="button" aria-pressed={hops === one} onClick={() => onChange({ ...view, hops: one })}>
            {one === 1 ? 'Friends' : 'Friends of friends'}
          </button>
        ))}
      </div>
      {pins.size + hidden.size === 0 ? null : (
        <button
          type="button"
          className="button"
          onClick={() => onChange({ ...view, pins: new Map(), hidden: new Set() })}
        >
          {resetText(view)}
        </button>
      )}
      <span className="grows" />
      <div className="ego-zoom">
        {isList ? null : (
          <>
            <Tool
              icon={Minus}
              label="Smaller"
              title="Zoom out (-)"
              aria-disabled={zoom === 1 && middle === null}
              onClick={() => zoomBy(-1)}
            />
            <Tool
              icon={Plus}
              label="Larger"
              title="Zoom in (+)"
              aria-disabled={zoom === ZOOM_MAX}
              onClick={() => zoomBy(1)}
            />
            {document.fullscreenEnabled ? <Tool icon={Expand} label="Full screen" onClick={toggleFullScreen} /> : null}
          </>
        )}
        <Tool
          icon={isList ? Network : List}
          label={isList ? 'Show as graph' : 'Show as list'}
          onClick={() => onChange({ ...view, as: isList ? 'map' : 'list' })}
        />
      </div>
    </div>
  );
}

function Tool(props: Omit<ComponentProps<typeof IconButton>, 'size'>): ReactNode {
  return <IconButton size={16} title={props.label} aria-disabled={false} {...props} />;
}

function toggleFullScreen(): void {
  if (document.fullscreenElement === null) void document.querySelector('.ego')?.requestFullscreen();
  else void document.exitFullscreen();
}

function resetText({ pins, hidden }: EgoView): string {
  const parts = [
    ...(pins.size > 0 ? [`${formatCount(pins.size)} pinned`] : []),
    ...(hidden.size > 0 ? [`${formatCount(hidden.size)} hidden`] : []),
  ];
  return `Reset (${parts.join(', ')})`;
}

interface SelectionProps extends ToolsProps {
  readonly people: readonly MapPerson[];
  /** Where a person stands, by index. */
  readonly positionOf: (index: number) => Point;
}

/** Describes the selected person, with links and buttons for them. Without a selection it shows how many people there are. */
export function EgoSelection({ people, view, onChange, positionOf }: SelectionProps): ReactNode {
  const index = people.findIndex(({ id }) => id === view.selected);
  const person = people[index];
  return (
    <div className="tools ego-selection">
      <p aria-live="polite">
        {person === undefined ? (
          totalsOf(people)
        ) : (
          <>
            <strong>
              <bdi>{nameOf(person)}</bdi>
            </strong>
            , {detailsOf(people, person)}
          </>
        )}
      </p>
      {person === undefined ? null : (
        <div className="tools ego-acts">
          <Link to="/u/$id" params={{ id: person.id }} className="button">
            Open
          </Link>
          <Link to="/u/$id" params={{ id: person.id }} search={searchThere(view)} className="button">
            Show their graph
          </Link>
          <button
            type="button"
            className="button"
            onClick={() => onChange(pin(view, view.pins.has(person.id) ? null : positionOf(index)))}
          >
            {view.pins.has(person.id) ? 'Unpin' : 'Pin'}
          </button>
          <button type="button" className="button" onClick={() => onChange(hide(view))}>
            Hide
          </button>
        </div>
      )}
    </div>
  );
}
