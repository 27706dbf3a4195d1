/** Where things are on a server. All releases use the same places, so each can follow any other. */

export const home = '/opt/instaface';
export const appFolder = `${home}/app`;
export const dataFolder = '/var/lib/instaface';
export const unitFolder = '/etc/systemd/system';
export const caddyfile = '/etc/caddy/Caddyfile';
/** The settings that only this server has. */
export const serverSettingsFile = '/etc/instaface.env';
export const user = 'instaface';

/** Whoever changes the installed version holds `flock` on this file. */
export const lockFile = `${home}/lock`;
/** It exists while a switch of versions is unfinished: see `version-switch.ts`. */
export const switchFolder = `${home}/switch`;
/** A switch that was undone, until the former version has shown that it still starts. */
export const undoneFolder = `${home}/undone`;
/** What is being removed. A folder is renamed first, so that no half of it is ever used. */
export const trashFolder = `${home}/trash`;

/** The release that a deployment has uploaded. */
export const sentFolder = (deployment: string): string => `${home}/sent-${deployment}`;
/** A finished switch, which is kept until the other servers of its deployment have switched too. */
export const keptFolder = (deployment: string): string => `${home}/kept-${deployment}`;

/** These paths begin at the folder of a release. */
export const nodeOfRelease = 'node_modules/.bin/node';
export const programOfRelease = 'node_modules/instaface/dist/small-server.js';
export const commandOfRelease = 'small-server/instaface.sh';
