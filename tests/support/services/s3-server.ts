import { globSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CreateBucketCommand, PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { freePorts } from '../free-ports.ts';
import type { MissingService } from './service.ts';
import { findProgram, ServiceProcess } from './service-process.ts';

export interface S3Program {
  readonly kind: 's3';
  readonly name: string;
  readonly program: string;
}

export const [accessKey, secretKey, bucket] = ['of-the-test', 'secret-of-the-test', 'photos'] as const;
export const portFlags = ['s3', 'master', 'volume', 'filer'].flatMap((part) => [`-${part}.port`, `-${part}.port.grpc`]);

/** Finds SeaweedFS, in the form of a service for `describeWithService`. */
export function findS3Server(): S3Program | MissingService {
  const program = findProgram(['weed'], 'version');
  if (program === null) return { kind: 'none', reason: 'no weed (the package seaweedfs of conda-forge)' };
  return { kind: 's3', name: 'SeaweedFS', program };
}

export const s3Identities = JSON.stringify({
  identities: [{ name: 'test', credentials: [{ accessKey, secretKey }], actions: ['Admin', 'Read', 'Write'] }],
});

/** The folder must have `s3Identities` in `s3.json`. The first port, at `host`, is for clients. */
export function s3Command(
  program: string,
  { folder, ports, host }: { readonly folder: string; readonly ports: readonly number[]; readonly host: string },
): readonly string[] {
  return [
    program,
    ...'-logtostderr server -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false'.split(' '),
    ...'-master.raftHashicorp -master.electionTimeout=1s -master.volumeSizeLimitMB=64'.split(' '),
    ...'-volume.max=32 -volume.minFreeSpace=0 -s3 -s3.port.iceberg=0'.split(' '),
    `-s3.ip.bind=${host}`,
    `-dir=${folder}`,
    `-s3.config=${join(folder, 's3.json')}`,
    ...['s3', 'filer'].map((part) => `-${part}.localSocket=${join(folder, `${part}.sock`)}`),
    ...portFlags.map((flag, nth) => `${flag}=${ports[nth]}`),
  ];
}

/** Starts a server on loopback, with one bucket. `env`: the settings of a node that uses it. */
export async function startS3Server({ program }: S3Program) {
  const ports = await freePorts(portFlags.length);
  const endpoint = `http://127.0.0.1:${ports[0]}`;
  const server = new ServiceProcess({
    command: (folder) => s3Command(program, { folder, ports, host: '127.0.0.1' }),
    answers: () => takesObjects(endpoint),
  });
  writeFileSync(join(server.folder, 's3.json'), s3Identities);
  // An orderly end takes many seconds. Without one, the sockets of the server stay behind.
  const stop = async (): Promise<void> => {
    await server.kill();
    await server.stop();
    for (const socket of globSync(`/tmp/seaweedfs-*-grpc-{${ports.join()}}.sock`)) rmSync(socket, { force: true });
  };
  await server.start().catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  const store = `s3://${bucket}/app?endpoint=${endpoint}`;
  return {
    stop,
    env: { INSTAFACE_PICTURE_STORE: store, AWS_ACCESS_KEY_ID: accessKey, AWS_SECRET_ACCESS_KEY: secretKey },
  };
}

async function takesObjects(endpoint: string): Promise<boolean> {
  const credentials = { accessKeyId: accessKey, secretAccessKey: secretKey };
  const client = new S3Client({
    endpoint,
    credentials,
    region: 'us-east-1',
    forcePathStyle: true,
    defaultsMode: 'standard',
  });
  try {
    // An earlier attempt may have created it.
    await client.send(new CreateBucketCommand({ Bucket: bucket })).catch(() => undefined);
    await client.send(new PutObjectCommand({ Bucket: bucket, Key: 'ready', Body: 'x'.repeat(10_000) }));
    return true;
  } catch {
    return false;
  } finally {
    client.destroy();
  }
}
