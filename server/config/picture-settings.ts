import { join, resolve } from 'node:path';
import { unescape } from 'node:querystring';
import type { PictureStoreLocation } from './config.ts';
import type { ConfigSource, Given } from './config-source.ts';
import { workingFolderOf } from './program-folder.ts';

const allowed = 'a folder, or s3://BUCKET/PREFIX?region=REGION&endpoint=URL, of which only the bucket is needed';

/** The store that the settings name. Null if none is named. */
export function readPictureStore(source: ConfigSource): PictureStoreLocation | null {
  const given = source.text('pictureStore');
  if (given === null) return null;
  if (given.text.includes('://')) return readBucket(source, given);
  return { kind: 'folder', path: resolve(workingFolderOf(source.env), given.text) };
}

function readBucket(source: ConfigSource, given: Given): PictureStoreLocation | null {
  const [, bucket, path = '', query] = /^s3:\/\/([\w.-]+)((?:\/[\w.-]+)*)\/?(\?.*)?$/.exec(given.text) ?? [];
  const { region = 'us-east-1', endpoint = null, ...others } = Object.fromEntries(new URLSearchParams(query));
  const isEndpoint = endpoint === null || (/^https?:\/\/[^@]+$/.test(endpoint) && URL.canParse(endpoint));
  if (bucket === undefined || region === '' || !isEndpoint || Object.keys(others).length > 0) {
    source.refuseSilently(given, 'it has another form', allowed);
    return null;
  }
  const accessKeyId = source.variable('AWS_ACCESS_KEY_ID')?.text;
  const secretAccessKey = source.variable('AWS_SECRET_ACCESS_KEY')?.text;
  if (accessKeyId === undefined || secretAccessKey === undefined) {
    source.problems.push(`${given.name} names a bucket; needed with it: AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY`);
    return null;
  }
  const token = source.variable('AWS_SESSION_TOKEN');
  const credentials = { accessKeyId, secretAccessKey, ...(token && { sessionToken: token.text }) };
  const prefix = `${path}/`.slice(1);
  return { kind: 's3', bucket, prefix, region, endpoint, credentials };
}

/** All nodes reach the file of a SQLite database, so they also reach a folder beside it. */
export function defaultPictureStore(databaseUrl: string, clusterFolder: string): PictureStoreLocation {
  const [, file] = /^sqlite:(?:\/\/(?=\/))?(.+)$/s.exec(databaseUrl) ?? [];
  return {
    kind: 'folder',
    path: resolve(file === undefined ? join(clusterFolder, 'pictures') : `${unescape(file)}.pictures`),
  };
}

/** Without the credentials. */
export function describePictureStore(location: PictureStoreLocation): string {
  return location.kind === 'folder' ? location.path : `s3://${location.bucket}/${location.prefix}`;
}
