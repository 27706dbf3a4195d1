import { ImagePlus, X } from 'lucide-react';
import { useEffect, useEffectEvent, useRef, useSyncExternalStore, type ReactNode } from 'react';
import { IconButton } from '../../parts/icon-button.tsx';
import { Picture } from '../../parts/picture.tsx';
import { posts } from '../actions/own-posts.ts';
import type { DraftSlot } from '../actions/posts.ts';
import { PICTURE_SIDE_MAX } from './picture-input.tsx';
import { sendPicture } from './send-picture.ts';
import { useTakesPictures } from './use-takes-pictures.ts';
import '../../styles/pictures.css';

const PICTURES_MAX = 4;

/** In the form of a status: the button to add pictures, and those that were added. They can also be pasted and dropped into the form. */
export function DraftPictures({ slot }: { readonly slot: DraftSlot }): ReactNode {
  const takesPictures = useTakesPictures();
  if (takesPictures === null) return <span className="icon-button" />;
  return takesPictures ? <Pictures slot={slot} /> : null;
}

function Pictures({ slot }: { readonly slot: DraftSlot }): ReactNode {
  const { pictures = [], picturesOnTheWay = 0 } = useSyncExternalStore(posts.subscribe, () => posts.get(slot));
  const button = useRef<HTMLButtonElement>(null);
  const input = useRef<HTMLInputElement>(null);
  useFilesOf(button, (files) => void addPictures(slot, files));
  const isFull = pictures.length + picturesOnTheWay >= PICTURES_MAX;
  const write = (at: number, text: string): void =>
    posts.attach(slot, { pictures: pictures.map((each, nth) => (nth === at ? { ...each, text } : each)) });
  const remove = (at: number): void => {
    posts.attach(slot, { pictures: pictures.filter((_, nth) => nth !== at) });
    button.current?.focus();
  };
  return (
    <>
      <IconButton
        icon={ImagePlus}
        size={18}
        ref={button}
        label="Add pictures"
        title={isFull ? `A status has at most ${PICTURES_MAX} pictures` : 'Add pictures'}
        aria-disabled={isFull}
        onClick={() => isFull || input.current?.click()}
      />
      <input
        ref={input}
        type="file"
        accept="image/*"
        multiple
        hidden
        onChange={({ target }) => {
          void addPictures(slot, [...(target.files ?? [])]);
          // So that the same file can be chosen again.
          target.value = '';
        }}
      />
      {pictures.length + picturesOnTheWay === 0 ? null : (
        <ul className="draft-pictures" aria-label="Pictures">
          {pictures.map(({ address: path, text }, nth) => (
            <li key={path}>
              <Picture path={path} text="" />
              <input
                aria-label={`What picture ${nth + 1} shows`}
                placeholder="What it shows"
                maxLength={1_000}
                dir="auto"
                value={text}
                onChange={({ target }) => write(nth, target.value)}
              />
              <IconButton icon={X} size={15} label={`Remove picture ${nth + 1}`} onClick={() => remove(nth)} />
            </li>
          ))}
          {Array.from({ length: picturesOnTheWay }, (_, nth) => (
            <li key={nth} className="draft-picture-sent" role="status" aria-label="A picture is being sent" />
          ))}
        </ul>
      )}
    </>
  );
}

/** Sends pictures one after the other: each takes much memory while it is made small. */
async function addPictures(slot: DraftSlot, files: readonly File[]): Promise<void> {
  const { pictures = [], picturesOnTheWay = 0 } = posts.get(slot);
  const taken = files.slice(0, Math.max(0, PICTURES_MAX - pictures.length - picturesOnTheWay));
  posts.attach(slot, {
    picturesOnTheWay: picturesOnTheWay + taken.length,
    problem: taken.length < files.length ? `A status has at most ${PICTURES_MAX} pictures.` : null,
  });
  for (const file of taken) {
    const sent = await sendPicture(file, PICTURE_SIDE_MAX);
    const { pictures: present = [], picturesOnTheWay: left = 1, problem } = posts.get(slot);
    const isNew = 'path' in sent && present.every(({ address }) => address !== sent.path);
    posts.attach(slot, {
      picturesOnTheWay: left - 1,
      pictures: isNew ? [...present, { address: sent.path, text: '' }] : present,
      problem: 'problem' in sent ? sent.problem : problem,
    });
  }
}

/** Takes the files that are pasted or dropped into the form around an element. */
function useFilesOf(inside: { readonly current: HTMLElement | null }, take: (files: readonly File[]) => void): void {
  const onTake = useEffectEvent(take);
  useEffect(() => {
    const form = inside.current?.closest('form');
    const ended = new AbortController();
    const { signal } = ended;
    const onFiles = (event: Event, data: DataTransfer | null): void => {
      // Text that is copied from some programs has a picture of itself beside it.
      const files = data?.types.includes('text/plain') === true ? [] : [...(data?.files ?? [])];
      if (files.length === 0) return;
      event.preventDefault();
      onTake(files);
    };
    form?.addEventListener('paste', (event) => onFiles(event, event.clipboardData), { signal });
    form?.addEventListener('drop', (event) => onFiles(event, event.dataTransfer), { signal });
    // Without this, the browser would open the files.
    form?.addEventListener(
      'dragover',
      (event) => event.dataTransfer?.types.includes('Files') === true && event.preventDefault(),
      { signal },
    );
    return () => ended.abort();
  }, [inside]);
}
