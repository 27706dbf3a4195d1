/** The values of options, checked while the command line is read. */
import { existsSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { InvalidArgumentError, Option } from 'commander';
import { isNodeId } from '#server/config/address.ts';
import { workingFolderOf } from '#server/config/program-folder.ts';

export function wholeNumber(min: number, max: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (!/^\d+$/.test(text) || value < min || value > max)
      throw new InvalidArgumentError(`Give a whole number from ${min} to ${max}.`);
    return value;
  };
}

export function idList(text: string): readonly string[] {
  const ids = text.split(',');
  if (new Set(ids).size < ids.length || !ids.every(isNodeId))
    throw new InvalidArgumentError('Give node ids such as n1,n2,n3, each once.');
  return ids;
}

export function urlList(text: string): readonly string[] {
  return text.split(',').map((part) => {
    if (!URL.canParse(part) || !/^https?:/.test(part))
      throw new InvalidArgumentError(`${JSON.stringify(part)} is not an http URL.`);
    return part.replace(/\/+$/, '');
  });
}

export const usualFolder = '.instaface';

/** The data folder of a cluster on this machine, for all commands that need it. */
export function dataOption(description: string): Option {
  return new Option('--data <folder>', description)
    .argParser(clusterFolder)
    .default(clusterFolder(usualFolder), JSON.stringify(usualFolder));
}

/**
 * The folder that a path means. Paths count from where the command was typed. With `npm --prefix CHECKOUT` they once counted from the
 * checkout, so a cluster that is there, and not where the command was typed, is found again.
 */
export function clusterFolder(path: string): string {
  const workingFolder = workingFolderOf(process.env);
  const [typed, earlier] = [resolve(workingFolder, path), resolve(path)];
  // Anywhere in the checkout, `npm start` means the same cluster.
  const isInCheckout = !relative(process.cwd(), workingFolder).startsWith('..');
  return isInCheckout || (!holdsCluster(typed) && holdsCluster(earlier)) ? earlier : typed;
}

/** Every cluster of `up` has a secret. */
function holdsCluster(folder: string): boolean {
  return existsSync(join(folder, 'secret'));
}
