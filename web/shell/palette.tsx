import { useNavigate } from '@tanstack/react-router';
import { useMemo, useState, type ReactNode } from 'react';
import { setPlugged } from '../cluster/nodes/switches.tsx';
import { useNodeReadings } from '../cluster/telemetry/cluster-feed.ts';
import type { NodeReading } from '../cluster/telemetry/cluster-reading.ts';
import { useEndpoints } from '../connection/page-client.ts';
import { useHasAccounts } from '../connection/session.ts';
import { isFindable } from '../data/entity-documents.ts';
import { FoundEntity } from '../data/entity-picker.tsx';
import { useEntitySearch } from '../data/entity-search.ts';
import type { EntityType } from '../data/entity-types.ts';
import { useEntityTypes } from '../data/use-entity-types.ts';
import { askWhoActs, useActingPerson } from '../social/actions/acting-person.ts';
import { FoundPerson } from '../social/people/person-line.tsx';
import { usePersonSearch } from '../social/people/person-picker.tsx';
import { useBeginsWithData, useIsSocial } from '../social/use-declared.ts';
import { ChoiceBox } from '../parts/choice-box.tsx';
import { isHelpOpen, isPaletteOpen } from '../parts/keyboard.ts';
import { Modal } from '../parts/modal.tsx';
import { cycleTheme } from '../parts/theme.ts';
import { useChooseNode } from './connection-chip.tsx';
import '../styles/palette.css';

/** People, entities and commands in one list. */
export function Palette(): ReactNode {
  const [text, setText] = useState('');
  const { all: choices, settled } = useChoices(text);
  return (
    <Modal title="People and commands" isWrittenIn onClose={() => isPaletteOpen.set(false)}>
      <ChoiceBox
        className="palette-box"
        aria-label="Find people and commands"
        value={text}
        onWrite={setText}
        choices={choices}
        settled={settled}
        list={{ name: 'People and commands', className: 'palette-list' }}
      />
      <p className="faint palette-note" role="status">
        {choices.length === 0 ? 'Nothing of that name.' : ''}
      </p>
    </Modal>
  );
}

function useChoices(text: string) {
  const navigate = useNavigate();
  const isSocial = useIsSocial() === true;
  const { people, isSearching } = usePersonSearch(isSocial ? text : '');
  const { types } = useEntityTypes();
  const among = useMemo(() => types.filter(isFoundHere).slice(0, TYPES_MAX), [types]);
  const search = { among, named: types, types, first: FOUND_OF_EACH, isPaused: text.trim() === '' };
  const { entities: found, isSearching: isFinding } = useEntitySearch(text, search);
  const entities = found.filter(({ id }) => !people.some((person) => person.id === id));
  const commands = commandsFor(text, useCommands(types));
  const all = [
    ...commands.map(({ title, keys, run }) => ({
      key: title,
      run,
      shows: (
        <>
          <span className="grows">{title}</span>
          {keys === undefined ? null : <kbd>{keys}</kbd>}
        </>
      ),
    })),
    ...people.map((person) => ({
      key: person.id,
      run: () => void navigate({ to: '/u/$id', params: { id: person.id } }),
      shows: <FoundPerson person={person} />,
    })),
    ...entities.map((entity) => ({
      key: entity.id,
      run: () => void navigate({ to: '/data/$type/$id', params: { type: entity.__typename, id: entity.id } }),
      shows: <FoundEntity entity={entity} />,
    })),
  ];
  const closing = all.map((choice) => ({
    ...choice,
    run: () => {
      isPaletteOpen.set(false);
      choice.run();
    },
  }));
  const settled = isSearching ? 0 : people.length + (isFinding ? 0 : entities.length);
  return { all: closing, settled: commands.length + settled };
}

/** How many types of an app are searched, and how many entities of each are shown. */
const TYPES_MAX = 10;
const FOUND_OF_EACH = 3;

/** People are found by themselves. Other types need something that finds their entities by a text. */
function isFoundHere(type: EntityType): boolean {
  return type.type !== 'User' && isFindable(type);
}

/** The commands available now: pages to open, settings of the client, and actions on nodes. */
function useCommands(types: readonly EntityType[]): readonly Command[] {
  const isOfAccounts = useHasAccounts();
  const me = useActingPerson();
  const navigate = useNavigate();
  const isSocial = useIsSocial();
  const beginsWithData = useBeginsWithData();
  const readings = useNodeReadings();
  const endpoints = useEndpoints();
  const talkTo = useChooseNode();
  return [
    ...(beginsWithData ? [] : [{ title: 'Go to home', keys: 'g g', run: () => void navigate({ to: '/' }) }]),
    { title: 'Go to the data', keys: 'g d', run: () => void navigate({ to: '/data' }) },
    { title: 'Go to the cluster', keys: 'g c', run: () => void navigate({ to: '/cluster' }) },
    { title: 'Go to the playground', keys: 'g p', run: () => void navigate({ to: '/playground' }) },
    ...(isSocial
      ? [
          { title: 'Go to the bot', keys: 'g b', run: () => void navigate({ to: '/bot' }) },
          {
            title: isOfAccounts ? (me === null ? 'Sign in' : 'Settings') : 'Choose a profile',
            run: () => askWhoActs(),
          },
        ]
      : []),
    { title: 'Change theme: system, light, dark', keys: 't', run: cycleTheme },
    { title: 'Keyboard shortcuts', keys: '?', run: () => isHelpOpen.set(true) },
    ...types.map(({ type }) => ({
      title: `Show all of the type ${type}`,
      run: () => void navigate({ to: '/data/$type', params: { type } }),
    })),
    ...readings.map(plugCommand),
    ...endpoints.flatMap(({ nodeId }) =>
      nodeId === null ? [] : [{ title: `Connect to ${nodeId}`, run: () => talkTo(nodeId) }],
    ),
  ];
}

function plugCommand({ node, isPlugged, status }: NodeReading): Command {
  const run = (): void => void setPlugged(node.id, !isPlugged);
  if (!isPlugged) return { title: `Plug ${node.id} in`, run };
  return { title: `Unplug ${node.id}${status === 'leader' ? ', which leads' : ''}`, run };
}

/** An action that is available on every page. */
interface Command {
  readonly title: string;
  /** Its keyboard shortcut, as written in the help. */
  readonly keys?: string;
  readonly run: () => void;
}

/**
 * The commands whose title has, for every word of the text, a word that starts with it. Their order is kept. An empty text returns all
 * commands.
 */
export function commandsFor(text: string, commands: readonly Command[]): readonly Command[] {
  const wanted = wordsOf(text);
  return commands.filter(({ title }) => {
    const words = wordsOf(title);
    return wanted.every((each) => words.some((word) => word.startsWith(each)));
  });
}

function wordsOf(text: string): readonly string[] {
  return text
    .toLowerCase()
    .split(/[^\p{Letter}\p{Number}]+/u)
    .filter((word) => word !== '');
}
