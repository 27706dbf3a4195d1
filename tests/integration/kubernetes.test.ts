// Goal: Kubernetes accepts the manifests, and a node that they start finds its configuration. Method: the manifests are checked against the
// schemas of Kubernetes, and against its types, which find unknown fields. Then the environment of each pod is built as Kubernetes would
// build it, and read as configuration.
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { StatefulSet } from 'kubernetes-models/apps/v1/StatefulSet';
import { CronJob } from 'kubernetes-models/batch/v1/CronJob';
import { Job } from 'kubernetes-models/batch/v1/Job';
import { Ingress } from 'kubernetes-models/networking.k8s.io/v1/Ingress';
import { NetworkPolicy } from 'kubernetes-models/networking.k8s.io/v1/NetworkPolicy';
import { PodDisruptionBudget } from 'kubernetes-models/policy/v1/PodDisruptionBudget';
import { ConfigMap } from 'kubernetes-models/v1/ConfigMap';
import { PersistentVolumeClaim } from 'kubernetes-models/v1/PersistentVolumeClaim';
import { Service } from 'kubernetes-models/v1/Service';
import { describe, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { unknownVariables } from '#server/config/config-source.ts';
import { readConfig } from '#server/config/read-config.ts';
import { parseMysqlUrl } from '#server/store/mysql/mysql-address.ts';

const root = join(import.meta.dirname, '..', '..');
const folder = join(root, 'server', 'kubernetes');
/** The same time as `stopTimeoutMs` in server/node/main.ts. */
const stopSecondsMax = 6;

const kinds = {
  StatefulSet,
  CronJob,
  Job,
  Ingress,
  NetworkPolicy,
  PodDisruptionBudget,
  ConfigMap,
  PersistentVolumeClaim,
  Service,
} as const;
const modules: Readonly<Record<keyof typeof kinds, string>> = {
  StatefulSet: 'apps/v1',
  CronJob: 'batch/v1',
  Job: 'batch/v1',
  Ingress: 'networking.k8s.io/v1',
  NetworkPolicy: 'networking.k8s.io/v1',
  PodDisruptionBudget: 'policy/v1',
  ConfigMap: 'v1',
  PersistentVolumeClaim: 'v1',
  Service: 'v1',
};

interface Manifest {
  readonly file: string;
  readonly apiVersion: string;
  readonly kind: string;
  readonly value: unknown;
}

function readManifests(): readonly Manifest[] {
  const files = readdirSync(folder).filter((file) => file.endsWith('.yaml'));
  return files.flatMap((file) =>
    parseAllDocuments(readFileSync(join(folder, file), 'utf8')).map((document) => {
      if (document.errors.length > 0) throw new Error(`${file}: ${document.errors.join('; ')}`);
      const value = document.toJS() as { readonly apiVersion: string; readonly kind: string };
      return { file, apiVersion: value.apiVersion, kind: value.kind, value };
    }),
  );
}

const manifests = readManifests();
/** Without custom resources, whose schemas belong to their operators. */
const ofKubernetes = manifests.filter(({ apiVersion }) => !apiVersion.startsWith('monitoring.coreos.com/'));

function isKnown(kind: string): kind is keyof typeof kinds {
  return kind in kinds;
}

function validate(kind: string, value: unknown): void {
  if (!isKnown(kind)) throw new Error(`there is no schema here for ${kind}`);
  new kinds[kind](value as never).validate();
}

describe('the manifests for Kubernetes', () => {
  test('contain all kinds of objects that a cluster needs', () => {
    expect(new Set(manifests.map(({ kind }) => kind))).toEqual(new Set([...Object.keys(kinds), 'PodMonitor']));
  });

  test.each(ofKubernetes)('$file: $kind is valid by the schema of Kubernetes', ({ kind, value }) => {
    validate(kind, value);
  });

  test('pass the largest file on while it arrives', () => {
    const annotations = {
      'nginx.org/client-max-body-size': '1025m',
      'nginx.org/location-snippets': expect.stringContaining('proxy_request_buffering off;'),
    };
    expect(manifests.find(({ kind }) => kind === 'Ingress')?.value).toMatchObject({ metadata: { annotations } });
  });

  test('connect the Ingress to a Service, and the Service and Prometheus to a port of the pods', () => {
    const find = <Kind>(kind: string): Kind[] =>
      manifests.filter((manifest) => manifest.kind === kind).map(({ value }) => value as Kind);
    const [ingress] = find<Ingress>('Ingress');
    const target = ingress?.spec?.rules?.[0]?.http?.paths[0]?.backend.service;
    const service = find<Service>('Service').find(({ metadata }) => metadata?.name === target?.name);
    const port = service?.spec?.ports?.find(({ name }) => name === target?.port?.name);
    const pods = find<StatefulSet>('StatefulSet')[0]?.spec?.template;
    const ports = pods?.spec?.containers[0]?.ports?.map(({ name }) => name);
    expect(ports).toContain(port?.targetPort);
    const [monitor] = find<{ spec: { selector: object; podMetricsEndpoints: { port: string }[] } }>('PodMonitor');
    expect(ports).toContain(monitor?.spec.podMetricsEndpoints[0]?.port);
    expect(monitor?.spec.selector).toEqual({ matchLabels: pods?.metadata?.labels });
  });

  test('spread the voters over the machines by rule, and start on fewer machines than there are nodes', () => {
    const set = ofKubernetes.find(({ kind }) => kind === 'StatefulSet')?.value as StatefulSet;
    const { affinity, topologySpreadConstraints } = set.spec?.template.spec ?? {};
    const machines = topologySpreadConstraints?.find(({ topologyKey }) => topologyKey === 'kubernetes.io/hostname');
    expect(machines).toMatchObject({ maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule', nodeTaintsPolicy: 'Honor' });
    const voters = Array.from({ length: set.spec?.replicas ?? 0 }, (_, nth) => String(nth));
    expect(machines?.labelSelector?.matchExpressions?.[0]?.values).toEqual(voters);
    // One of these would demand a machine for each node.
    expect([machines?.minDomains, affinity?.podAntiAffinity]).toEqual([undefined, undefined]);
  });

  test('do not restart a node that answers late, and restart one that hangs', () => {
    const set = ofKubernetes.find(({ kind }) => kind === 'StatefulSet')?.value as StatefulSet;
    const { startupProbe, livenessProbe } = set.spec?.template.spec?.containers[0] ?? {};
    for (const { periodSeconds = 0, timeoutSeconds = 1, failureThreshold = 0 } of [
      startupProbe ?? {},
      livenessProbe ?? {},
    ]) {
      expect(timeoutSeconds).toBeGreaterThanOrEqual(10);
      expect(periodSeconds * failureThreshold).toBeGreaterThanOrEqual(300);
      expect(periodSeconds * failureThreshold).toBeLessThanOrEqual(900);
    }
  });

  test('keep the requests of clients away from pods that are no nodes', () => {
    const jobs = ofKubernetes.filter(({ kind }) => kind === 'Job' || kind === 'CronJob');
    const labels = jobs.map(({ kind, value }) =>
      kind === 'Job'
        ? (value as Job).spec?.template.metadata?.labels
        : (value as CronJob).spec?.jobTemplate.spec?.template.metadata?.labels,
    );
    expect(labels).toEqual([{ app: 'instaface-backup' }, { app: 'instaface-backup' }]);
  });

  test('are refused by the schema if they contain a mistake', () => {
    const set = structuredClone(ofKubernetes.find(({ kind }) => kind === 'StatefulSet')?.value) as {
      spec: { podManagementPolicy: string };
    };
    set.spec.podManagementPolicy = 'AllAtOnce';
    expect(() => validate('StatefulSet', set)).toThrow('podManagementPolicy');
  });

  test('have only fields that Kubernetes knows', () => {
    expect(typeErrors(ofKubernetes)).toEqual([]);
    const [first] = ofKubernetes;
    const misspelt = { ...(first?.value as object), metadata: { nmae: 'instaface' } };
    expect(typeErrors(first === undefined ? [] : [{ ...first, value: misspelt }]).join()).toContain('nmae');
  });
});

/** Compiles each manifest as a literal of its type, and returns the errors. A literal may not have properties that its type lacks. */
function typeErrors(all: readonly Manifest[]): readonly string[] {
  const temporary = testFolder();
  symlinkSync(join(root, 'node_modules'), join(temporary, 'node_modules'), 'junction');
  writeFileSync(join(temporary, 'package.json'), '{ "type": "module" }');
  for (const [nth, { kind, value }] of all.entries()) {
    if (!isKnown(kind)) throw new Error(`there is no type here for ${kind}`);
    const text = `import type { I${kind} } from 'kubernetes-models/${modules[kind]}/${kind}';\nexport const manifest: I${kind} = ${JSON.stringify(value, null, 1)};\n`;
    writeFileSync(join(temporary, `manifest-${nth}.ts`), text);
  }
  const flags = ['--noEmit', '--strict', '--skipLibCheck', '--module', 'nodenext', '--target', 'es2024', '--types', ''];
  const files = all.map((_, nth) => `manifest-${nth}.ts`);
  const tsc = join(root, 'node_modules', '.bin', 'tsc');
  const { stdout, status } = spawnSync(tsc, ['--ignoreConfig', ...flags, ...files], {
    cwd: temporary,
    encoding: 'utf8',
  });
  if (status === null) throw new Error('the compiler did not run');
  return stdout.split('\n').filter((line) => line.includes('error TS'));
}

test('a pod keeps serving while it still gets new connections, and has time to stop properly', () => {
  const set = manifests.find(({ kind }) => kind === 'StatefulSet')?.value as NodeSet;
  const { terminationGracePeriodSeconds, containers } = set.spec.template.spec;
  const [command, seconds] = containers[0]?.lifecycle?.preStop.exec.command ?? [];
  expect(command).toBe('sleep');
  expect(Number(seconds)).toBeGreaterThanOrEqual(3);
  expect(terminationGracePeriodSeconds).toBeGreaterThan(Number(seconds) + stopSecondsMax);
});

test('a container whose file system is read-only has a bounded folder for temporary files', () => {
  const set = ofKubernetes.find(({ kind }) => kind === 'StatefulSet')?.value as StatefulSet;
  const [container] = set.spec?.template.spec?.containers ?? [];
  expect(container?.securityContext?.readOnlyRootFilesystem).toBe(true);
  const { name } = container?.volumeMounts?.find(({ mountPath }) => mountPath === '/tmp') ?? {};
  const volume = set.spec?.template.spec?.volumes?.find((each) => each.name === name);
  expect(volume?.emptyDir?.sizeLimit).toBeDefined();
});

interface NodeSet {
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly serviceName: string;
    readonly replicas: number;
    readonly template: {
      readonly spec: {
        readonly enableServiceLinks?: boolean;
        readonly terminationGracePeriodSeconds: number;
        readonly containers: readonly {
          readonly lifecycle?: { readonly preStop: { readonly exec: { readonly command: readonly string[] } } };
          readonly env: readonly { readonly name: string; readonly value?: string; readonly valueFrom?: object }[];
        }[];
      };
    };
  };
}

interface ServiceManifest {
  readonly metadata: { readonly name: string };
  readonly spec: { readonly clusterIP?: string };
}

/**
 * The variables that Kubernetes sets in a pod for the services beside it, unless `enableServiceLinks` is false. They have the format of
 * Docker's old links, with the names of the services.
 */
function serviceLinks({ spec }: NodeSet): readonly (readonly [string, string])[] {
  if (spec.template.spec.enableServiceLinks === false) return [];
  return manifests.flatMap(({ kind, value }) => {
    const { metadata, spec: service } = value as ServiceManifest;
    if (kind !== 'Service' || service.clusterIP === 'None') return [];
    const name = metadata.name.toUpperCase().replaceAll('-', '_');
    return [[`${name}_SERVICE_HOST`, '10.96.0.7'] as const, [`${name}_PORT`, 'tcp://10.96.0.7:4000'] as const];
  });
}

/** The environment of the nth pod, with the secrets as files of this test. */
function environment(set: NodeSet, nth: number, urls: { readonly database: string; readonly secrets: string }) {
  const variables = new Map(serviceLinks(set));
  for (const { name, value, valueFrom } of set.spec.template.spec.containers[0]?.env ?? []) {
    const from = JSON.stringify(valueFrom ?? null);
    const text = from.includes('metadata.name')
      ? `${set.metadata.name}-${nth}`
      : from.includes('configMapKeyRef')
        ? urls.database
        : (value ?? '').replaceAll(/\$\((\w+)\)/g, (_, other: string) => variables.get(other) ?? '');
    variables.set(name, text.replace(/^\/secrets\//, `${urls.secrets}/`));
  }
  return Object.fromEntries(variables);
}

describe.each(manifests.filter(({ kind }) => kind === 'ConfigMap'))('a pod beside $file', ({ value }) => {
  const { data } = value as { readonly data: { readonly url: string } };
  const set = manifests.find(({ kind }) => kind === 'StatefulSet')?.value as NodeSet;

  test('runs a node that finds its database, its own address and the other initial members', () => {
    const secrets = testFolder();
    writeFileSync(join(secrets, 'cluster-secret'), 'a secret of this test alone\n');
    writeFileSync(join(secrets, 'database-password'), 'hush\n');
    writeFileSync(join(secrets, 'tokens'), 'operate a-token-of-this-test-alone\n');
    const { name } = set.metadata;
    const names = Array.from({ length: set.spec.replicas }, (_, nth) => `${name}-${nth}`);
    for (const nth of names.keys()) {
      const env = environment(set, nth, { database: data.url, secrets });
      expect(unknownVariables(env)).toEqual([]);
      const config = readConfig({ flags: {}, env });
      expect(config.members).toEqual(names);
      expect(config.siteUrl).toBe('https://graph.example.com');
      for (const [id, { host, port }] of config.peers)
        expect(`${host}:${port}`).toBe(`${id}.${set.spec.serviceName}:4100`);
      expect(config.peerAddress.host).toBe(`${name}-${nth}.${set.spec.serviceName}`);
      expect(parseMysqlUrl(config.databaseUrl)).toMatchObject({
        user: 'instaface',
        password: 'hush',
        schema: 'instaface',
      });
    }
  });
});

test('every manifest names the image of this version', () => {
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { readonly version: string };
  const texts = readdirSync(folder).map((file) => readFileSync(join(folder, file), 'utf8'));
  const images = texts.flatMap((text) => text.match(/(?<=image: )instaface:.*/g) ?? []);
  expect(images.length).toBeGreaterThan(2);
  expect(new Set(images)).toEqual(new Set([`instaface:${version}`]));
});
