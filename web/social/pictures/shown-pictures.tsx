import { useLocation, useRouter } from '@tanstack/react-router';
import { ChevronLeft, ChevronRight } from 'lucide-react';
import { useId, useState, type KeyboardEvent, type ReactNode } from 'react';
import type { PersonLineFragment, StatusCardFragment } from '../../generated/graphql.ts';
import { nodeRoot } from '../../connection/page-client.ts';
import { IconButton } from '../../parts/icon-button.tsx';
import { Modal } from '../../parts/modal.tsx';
import { isPicture, Picture } from '../../parts/picture.tsx';
import { Avatar } from '../people/person-line.tsx';
import '../../styles/pictures.css';

interface ShownPicture {
  readonly path: string;
  /** What it shows; empty if nobody has written that. */
  readonly text: string;
}

/** The pictures of a status. Each opens in a larger view. */
export function StatusPictures({ of }: { readonly of: Pick<StatusCardFragment, 'properties'> }): ReactNode {
  const pictures = picturesOf(of.properties);
  const [open, setOpen] = useOpenPicture();
  if (pictures.length === 0) return null;
  return (
    <div className={`pictures pictures-${pictures.length}`}>
      {pictures.map(({ path, text }, index) => (
        <button key={path} type="button" onClick={() => setOpen(index)}>
          <Picture path={path} text={text || nameOf(index, pictures)} />
        </button>
      ))}
      {open === null ? null : <LargeView pictures={pictures} first={open} onClose={() => setOpen(null)} />}
    </div>
  );
}

/** The large picture of a person, at the head of their page. */
export function PersonPicture({ of }: { readonly of: PersonLineFragment }): ReactNode {
  const [open, setOpen] = useOpenPicture();
  const { picture } = of.properties;
  if (!isPicture(picture)) return <Avatar of={of} size="large" />;
  return (
    <span className="person-picture">
      <Avatar of={of} size="large" />
      <button type="button" aria-label={`Picture of ${of.name}`} onClick={() => setOpen(0)} />
      {open !== null ? (
        <LargeView pictures={[{ path: picture, text: of.name }]} first={0} onClose={() => setOpen(null)} />
      ) : null}
    </span>
  );
}

declare module '@tanstack/react-router' {
  interface HistoryState {
    picture?: { readonly of: string; readonly index: number };
  }
}

/** Which picture is open. It is an entry in the browser's history, so Back closes it and stays on the page. */
function useOpenPicture(): readonly [number | null, (index: number | null) => void] {
  const [of, { history, navigate }] = [useId(), useRouter()];
  const open = useLocation({ select: ({ state: { picture } }) => (picture?.of === of ? picture.index : null) });
  const setOpen = (index: number | null): void => {
    if (index !== null) void navigate({ to: '.', search: true, state: { picture: { of, index } }, resetScroll: false });
    else if (history.location.state.picture?.of === of) history.back();
  };
  return [open, setOpen];
}

interface PicturesInValueProps {
  readonly value: unknown;
  /** Shown for any other value. */
  readonly children: ReactNode;
}

/** The value of a property that is a picture, or a list of pictures. They are shown small, and open in a new tab. */
export function PicturesInValue({ value, children }: PicturesInValueProps): ReactNode {
  const all = [value].flat();
  const paths = all.filter(isPicture);
  if (paths.length === 0 || paths.length < all.length) return children;
  return (
    <span className="pictures-in-value">
      {paths.map((path, index) => (
        <a key={index} href={`${nodeRoot}/${path}`} target="_blank" rel="noopener">
          <Picture path={path} text={nameOf(index, paths)} />
        </a>
      ))}
    </span>
  );
}

interface LargeViewProps {
  readonly pictures: readonly ShownPicture[];
  readonly first: number;
  readonly onClose: () => void;
}

function LargeView({ pictures, first, onClose }: LargeViewProps): ReactNode {
  const [index, setPlace] = useState(first);
  const shown = pictures[index];
  if (shown === undefined) return null;
  const go = (step: number): void => setPlace((index + step + pictures.length) % pictures.length);
  const onKey = (event: KeyboardEvent): void => {
    if (event.key === 'ArrowLeft') go(-1);
    if (event.key === 'ArrowRight') go(1);
  };
  return (
    <Modal title={nameOf(index, pictures)} onClose={onClose}>
      <figure className="large-picture" onKeyDown={onKey}>
        <Picture key={shown.path} path={shown.path} text={shown.text} />
        {shown.text === '' ? null : (
          <figcaption className="written" dir="auto">
            {shown.text}
          </figcaption>
        )}
        {pictures.length === 1 ? null : (
          <div className="large-picture-steps">
            <IconButton icon={ChevronLeft} size={20} label="Previous picture" onClick={() => go(-1)} />
            <IconButton icon={ChevronRight} size={20} label="Next picture" onClick={() => go(1)} />
          </div>
        )}
      </figure>
    </Modal>
  );
}

function picturesOf({ pictures, pictureTexts }: StatusCardFragment['properties']): readonly ShownPicture[] {
  const texts = [pictureTexts].flat();
  return [pictures].flat().flatMap((path, index) => {
    const text = texts[index];
    return isPicture(path) ? [{ path, text: typeof text === 'string' ? text : '' }] : [];
  });
}

function nameOf(index: number, { length }: readonly unknown[]): string {
  return length === 1 ? 'Picture' : `Picture ${index + 1} of ${length}`;
}
