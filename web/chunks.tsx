import { useEffect, useState, type ComponentType, type FunctionComponent, type ReactNode } from 'react';
import { Avatar } from './social/people/person-line.tsx';
import { Observable, useObservable } from './parts/observable.ts';
import { Skeleton } from './parts/states.tsx';

interface ChunkOptions {
  /** The page is complete without this component. If it cannot be loaded, the placeholder stays, and no error is thrown. */
  readonly isOptional?: boolean;
}

const optional: ChunkOptions = { isOptional: true };

/** The pauses before a chunk is requested again. Browsers abort their requests when the network changes, for example to another Wi-Fi. */
const retryMs = [300, 2_000];

/**
 * A component in a separate chunk. Until it has loaded, `meanwhile` is shown: a fixed placeholder, or a function that renders one from the
 * component's properties. (React's `lazy` would show the placeholder for 300 ms longer.) If loading fails, the error is thrown to the error
 * boundary around the component. The retry button there loads the chunk again.
 */
export function inChunk<Props extends object>(
  load: () => Promise<ComponentType<Props>>,
  meanwhile: ReactNode | ((props: Props) => ReactNode) = <Skeleton rows={8} kind="line" />,
  { isOptional = false }: ChunkOptions = {},
): FunctionComponent<Props> {
  const loaded = new Observable<ComponentType<Props> | null>(null);
  return function InChunk(props: Props): ReactNode {
    const Loaded = useObservable(loaded);
    const [failure, setFailure] = useState<Error | null>(null);
    useEffect(() => {
      if (loaded.get() !== null) return;
      loadWithRetries(load).then(
        (component) => loaded.set(component),
        (cause: unknown) => {
          if (!isOptional)
            setFailure(new Error('Its code was not loaded. If this goes on, reload the page.', { cause }));
        },
      );
    }, []);
    if (failure !== null) throw failure;
    if (Loaded !== null) return <Loaded {...props} />;
    return typeof meanwhile === 'function' ? meanwhile(props) : meanwhile;
  };
}

async function loadWithRetries<Loaded>(load: () => Promise<Loaded>): Promise<Loaded> {
  for (const ms of retryMs) {
    try {
      return await load();
    } catch {
      await new Promise((resolve) => {
        setTimeout(resolve, ms);
      });
    }
  }
  return load();
}

const loadLater = () => import('./later.ts');
type Later = Awaited<ReturnType<typeof loadLater>>;

function later<Name extends keyof Later>(name: Name): () => Promise<Later[Name]> {
  return async () => (await loadLater())[name];
}

/** Loads the rest of the client before it is needed. By then the node that served the page may have failed, or serve a newer client. */
export function loadAhead(afterMs: number): void {
  // A failed load is reported where its component is displayed.
  setTimeout(() => void loadWithRetries(loadLater).catch(() => undefined), afterMs);
}

/** Placeholder for a whole page. */
export const loadingPage = (
  <div className="page">
    <Skeleton rows={8} kind="line" />
  </div>
);

export const ClusterPage = inChunk(later('ClusterPage'), loadingPage);
export const ClusterPanel = inChunk(later('ClusterPanel'));
export const CutOffNotice = inChunk(later('CutOffNotice'), null, optional);

export const AccountDialog = inChunk(later('AccountDialog'), null);
export const ActingPersonDialog = inChunk(later('ActingPersonDialog'), null);
export const ChoiceElsewhere = inChunk(later('ChoiceElsewhere'), null, optional);
export const Cost = inChunk(later('Cost'), <footer className="cost" />, optional);
export const Help = inChunk(later('Help'), null);
export const OperatorSignIn = inChunk(later('OperatorSignIn'), null);
export const OwnTaskDialog = inChunk(later('OwnTaskDialog'), null);
export const Palette = inChunk(later('Palette'), null);
export const RightsChip = inChunk(later('RightsChip'), null, optional);
export const SignIn = inChunk(later('SignIn'), null);
export const ToastLine = inChunk(later('ToastLine'), null, optional);
export const TokenDialog = inChunk(later('TokenDialog'), null);

export const BotPage = inChunk(later('BotPage'), loadingPage);
export const AppPage = inChunk(later('AppPage'), loadingPage);
export const EntitiesPage = inChunk(later('EntitiesPage'), loadingPage);
export const EntityPage = inChunk(later('EntityPage'), loadingPage);
export const PersonList = inChunk(later('PersonList'));
export const PersonListLinks = inChunk(later('PersonListLinks'), null, optional);
export const SettingsPage = inChunk(later('SettingsPage'), loadingPage);
export const StatusPage = inChunk(later('StatusPage'), loadingPage);
export const PathPage = inChunk(later('PathPage'), loadingPage);
export const FoundPage = inChunk(later('FoundPage'), loadingPage);
/** Also leads from a handle to its person. */
export const NobodyHere = inChunk(later('NobodyHere'), <Skeleton rows={1} kind="head" />);
export const Friends = inChunk(later('Friends'));
export const MutualFriends = inChunk(later('MutualFriends'), null, optional);
/** The editor has two megabytes, so it is loaded only when the playground is opened. */
export const PlaygroundPage = inChunk(
  async () => (await import('./playground/playground-page.tsx')).PlaygroundPage,
  loadingPage,
);

export const Properties = inChunk(later('Properties'));
/** Properties of the reader's profile or status, with buttons to change them. While it loads, they are shown without the buttons. */
export const OwnProperties = inChunk(later('OwnProperties'), ({ entity }) => <Properties entity={entity} />, optional);
/** Where the reader writes a status. Its space is kept free until it has loaded. */
export const Composer = inChunk(later('Composer'), <div className="composer composer-loading" />, optional);
export const PersonPicture = inChunk(later('PersonPicture'), ({ of }) => <Avatar of={of} size="large" />, optional);
/** Their space is kept free until they have loaded, too. */
export const StatusPictures = inChunk(
  later('StatusPictures'),
  ({ of }) => (Array.isArray(of.properties['pictures']) ? <div className="pictures" /> : null),
  optional,
);
export const StatusTools = inChunk(later('StatusTools'), null, optional);
export const PersonProperties = inChunk(later('PersonProperties'));
export const Friendship = inChunk(later('Friendship'), null);
/** The space of its button is kept free until it has loaded. */
export const Notifications = inChunk(later('Notifications'), <span className="icon-button" />, optional);
export const EgoGraph = inChunk(later('EgoGraph'));
export const EgoPreview = inChunk(later('EgoPreview'), <span className="ego-preview" />, optional);
