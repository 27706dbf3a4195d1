import type { ReactNode } from 'react';
import { hasKeys, isHelpOpen, setKeys } from '../parts/keyboard.ts';
import { Modal } from '../parts/modal.tsx';
import { useObservable } from '../parts/observable.ts';
import { useBeginsWithData, useIsSocial } from '../social/use-declared.ts';

interface Keys {
  readonly title: string;
  readonly keys: readonly (readonly [keys: string, does: string])[];
}

/** The shortcuts, grouped by where they work, in the order of the help. */
const KEY_MAP: readonly Keys[] = [
  {
    title: 'Everywhere',
    keys: [
      ['g g', 'Home'],
      ['g d', 'Data'],
      ['g c', 'Cluster'],
      ['g p', 'Playground'],
      ['g b', 'Bot'],
      ['/', 'Search'],
      ['Ctrl K', 'People and commands'],
      ['t', 'Theme: system, light, dark'],
      ['Ctrl Enter', 'Send or save what you write'],
      ['?', 'This help'],
      ['Esc', 'Close'],
    ],
  },
  {
    title: 'In lists',
    keys: [
      ['j k', 'Next, previous'],
      ['l', 'Like'],
      ['o', 'Open'],
      ['n', 'Show new items'],
    ],
  },
  {
    title: 'In the graph of friends',
    keys: [
      ['← → ↑ ↓', 'Select'],
      ['Enter', 'Show the graph of the selected person'],
      ['e', 'Show or hide friends of friends'],
      ['p', 'Pin or unpin'],
      ['x', 'Hide'],
      ['+ - 0', 'Zoom in, zoom out, show all'],
      ['[ ]', 'Back and forward'],
    ],
  },
];

/** The groups and shortcuts that only the built-in social network has. */
const OF_SOCIAL = ['Bot', 'Like', 'Show new items', 'In the graph of friends'];

export function Help(): ReactNode {
  const isOn = useObservable(hasKeys);
  const lacking = new Set([...(useBeginsWithData() ? ['Home'] : []), ...(useIsSocial() === false ? OF_SOCIAL : [])]);
  return (
    <Modal title="Keyboard shortcuts" onClose={() => isHelpOpen.set(false)}>
      {KEY_MAP.filter(({ title }) => !lacking.has(title)).map(({ title, keys: rows }) => (
        <section key={title}>
          <h3>{title}</h3>
          <dl className="keys">
            {rows
              .filter(([, does]) => !lacking.has(does))
              .map(([keys, does]) => (
                <div key={keys}>
                  <dt>
                    {keys.split(' ').map((key) => (
                      <kbd key={key}>{key}</kbd>
                    ))}
                  </dt>
                  <dd>{does}</dd>
                </div>
              ))}
          </dl>
        </section>
      ))}
      <label className="check">
        <input type="checkbox" checked={isOn} onChange={(event) => setKeys(event.target.checked)} />
        Enable single-key shortcuts
      </label>
    </Modal>
  );
}
