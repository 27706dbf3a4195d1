import { useEffect, useState, type ComponentType, type FunctionComponent, type ReactNode } from 'react';
import { Avatar } from './social/people/person-line.tsx';
import { Observable, useObservable } from './parts/observable.ts';
import { Skeleton } from './parts/states.tsx';

interface ChunkOptions {
  /** The page is complete without this component. If it cannot be loaded, the placeholder stays, and no error is thrown. */
  readonly isOptional?: boolean;
  /** False: the chunk is too large for `loadChunksSoon`. */
  readonly isSoon?: boolean;
}

const optional: ChunkOptions = { isOptional: true };

const soonLoads: (() => Promise<unknown>)[] = [];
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
  { isOptional = false, isSoon = true }: ChunkOptions = {},
): FunctionComponent<Props> {
  const loaded = new Observable<ComponentType<Props> | null>(null);
  if (isSoon) soonLoads.push(load);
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

/**
 * Loads the chunks shortly after page load. Later they may be missing: the node that served the page may have failed, or serve a newer
 * client.
 */
export function loadChunksSoon(afterMs: number): void {
  // A failed load is reported where its component is displayed.
  setTimeout(() => void Promise.allSettled(soonLoads.map(loadWithRetries)), afterMs);
}

/** Placeholder for a whole page. */
export const loadingPage = (
  <div className="page">
    <Skeleton rows={8} kind="line" />
  </div>
);

// Everything that a first page can do without, in separate chunks.

const loadCluster = () => import('./cluster/cluster-pages.tsx');
export const ClusterPage = inChunk(async () => (await loadCluster()).ClusterPage, loadingPage);
export const ClusterPanel = inChunk(async () => (await loadCluster()).ClusterPanel);
export const CutOffNotice = inChunk(async () => (await loadCluster()).CutOffNotice, null, optional);

/** Loads the cluster during the first render, for a page that shows it from the start. */
export function loadClusterNow(): void {
  // A failed load is reported where the cluster would be displayed.
  setTimeout(() => void loadCluster().catch(() => undefined), 0);
}

const loadDialogs = () => import('./shell/dialogs.ts');
export const AccountDialog = inChunk(async () => (await loadDialogs()).AccountDialog, null);
export const ActingPersonDialog = inChunk(async () => (await loadDialogs()).ActingPersonDialog, null);
export const ChoiceElsewhere = inChunk(async () => (await loadDialogs()).ChoiceElsewhere, null, optional);
export const Cost = inChunk(async () => (await loadDialogs()).Cost, <footer className="cost" />, optional);
export const Help = inChunk(async () => (await loadDialogs()).Help, null);
export const OwnTaskDialog = inChunk(async () => (await loadDialogs()).OwnTaskDialog, null);
export const Palette = inChunk(async () => (await loadDialogs()).Palette, null);
export const RightsChip = inChunk(async () => (await loadDialogs()).RightsChip, null, optional);
export const SignIn = inChunk(async () => (await loadDialogs()).SignIn, null);
export const ToastLine = inChunk(async () => (await loadDialogs()).ToastLine, null, optional);
export const TokenDialog = inChunk(async () => (await loadDialogs()).TokenDialog, null);

export const BotPage = inChunk(async () => (await import('./bot/bot-page.tsx')).BotPage, loadingPage);
const loadData = () => import('./data/data-pages.ts');
export const AppPage = inChunk(async () => (await loadData()).AppPage, loadingPage);
export const EntitiesPage = inChunk(async () => (await loadData()).EntitiesPage, loadingPage);
export const EntityPage = inChunk(async () => (await loadData()).EntityPage, loadingPage);
export const PersonList = inChunk(async () => (await loadData()).PersonList);
export const PersonListLinks = inChunk(async () => (await loadData()).PersonListLinks, null, optional);
export const SettingsPage = inChunk(
  async () => (await import('./account/settings-page.tsx')).SettingsPage,
  loadingPage,
);
export const StatusPage = inChunk(async () => (await import('./social/status-page.tsx')).StatusPage, loadingPage);
export const PathPage = inChunk(async () => (await import('./social/path-page.tsx')).PathPage, loadingPage);
export const FoundPage = inChunk(async () => (await import('./social/found-page.tsx')).FoundPage, loadingPage);
/** Also leads from a handle to its person. */
export const NobodyHere = inChunk(
  async () => (await import('./social/people/nobody-here.tsx')).NobodyHere,
  <Skeleton rows={1} kind="head" />,
);
const loadFriends = () => import('./social/people/friends.tsx');
export const Friends = inChunk(async () => (await loadFriends()).Friends);
export const MutualFriends = inChunk(async () => (await loadFriends()).MutualFriends, null, optional);
/** The editor has two megabytes, so it is loaded only when the playground is opened. */
export const PlaygroundPage = inChunk(
  async () => (await import('./playground/playground-page.tsx')).PlaygroundPage,
  loadingPage,
  { isSoon: false },
);

export const Properties = inChunk(async () => (await import('./social/actions/properties.tsx')).Properties);
/** Properties of the reader's profile or status, with buttons to change them. While it loads, they are shown without the buttons. */
export const OwnProperties = inChunk(
  async () => (await import('./social/actions/own-properties.tsx')).OwnProperties,
  ({ entity }) => <Properties entity={entity} />,
  optional,
);
/** Where the reader writes a status. Its space is kept free until it has loaded. */
export const Composer = inChunk(
  async () => (await import('./social/actions/composer.tsx')).Composer,
  <div className="composer composer-loading" />,
  optional,
);
const loadPictures = () => import('./social/pictures/shown-pictures.tsx');
export const PersonPicture = inChunk(
  async () => (await loadPictures()).PersonPicture,
  ({ of }) => <Avatar of={of} size="large" />,
  optional,
);
/** Their space is kept free until they have loaded, too. */
export const StatusPictures = inChunk(
  async () => (await loadPictures()).StatusPictures,
  ({ of }) => (Array.isArray(of.properties['pictures']) ? <div className="pictures" /> : null),
  optional,
);
export const StatusTools = inChunk(
  async () => (await import('./social/lists/status-tools.tsx')).StatusTools,
  null,
  optional,
);
export const RepliedTo = inChunk(async () => (await import('./social/replies.tsx')).RepliedTo, null, optional);
export const PersonProperties = inChunk(
  async () => (await import('./social/people/person-properties.tsx')).PersonProperties,
);
export const Friendship = inChunk(async () => (await import('./social/people/friendship.tsx')).Friendship, null);
/** The space of its button is kept free until it has loaded. */
export const Notifications = inChunk(
  async () => (await import('./social/notifications.tsx')).Notifications,
  <span className="icon-button" />,
  optional,
);
const loadEgo = () => import('./social/ego-graph/ego-graph.tsx');
export const EgoGraph = inChunk(async () => (await loadEgo()).EgoGraph);
export const EgoPreview = inChunk(async () => (await loadEgo()).EgoPreview, <span className="ego-preview" />, optional);
