import { browserStorage, store, stored } from '../../parts/stored.ts';

const STORAGE_KEY = 'instaface.own-friends';
const KEPT_MAX = 50;

/**
 * The people whom a person has befriended in this browser. Notifications leave them out. The graph does not record who began a friendship,
 * because friendships are symmetric.
 */
export function ownFriendsOf(me: string): ReadonlySet<string> {
  return new Set(friendships().flatMap(([from, to]) => (from === me ? [to] : [])));
}

export function rememberOwnFriend(me: string, friend: string): void {
  store(browserStorage, STORAGE_KEY, [...friendships(), [me, friend]].slice(-KEPT_MAX));
}

function friendships() {
  return (stored(browserStorage, STORAGE_KEY) ?? []) as readonly (readonly [from: string, to: string])[];
}
