import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { describeOn } from '#consensus/storage/testing/requirements.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import type { LogIndex, NodeId, Term } from '../core/types.ts';
import { DurableCalls } from '../storage/testing/durable-calls.ts';
import { IdentityError, openIdentity, writeIdentity, type Identity, type IdentityOptions } from './identity.ts';

const n1 = 'n1' as NodeId;
const members = ['n1', 'n2', 'n3'] as NodeId[];
const founded: Identity = { nodeId: n1, state: { kind: 'founded', clusterId: 'cluster-a' }, members };
const prepared: Identity = { ...founded, state: { kind: 'prepared', clusterId: 'cluster-a' } };

function newFolder(): IdentityOptions {
  const folder = testFolder();
  return { folder, nodeId: n1, members, clusterId: null, logFolder: join(folder, 'log') };
}

function addLog(options: IdentityOptions): void {
  mkdirSync(options.logFolder);
  writeFileSync(join(options.logFolder, '1.log'), 'entries');
}

function codeOf(options: IdentityOptions): string {
  try {
    openIdentity(options);
  } catch (error) {
    if (error instanceof IdentityError) return error.code;
    throw error;
  }
  return 'none';
}

describe('the identity of a data folder', () => {
  it('is created empty if it is missing, also if the folder does not exist, and belongs to this node from then on', () => {
    const options = newFolder();
    const missing = { ...options, folder: join(options.folder, 'a', 'b') };
    expect(openIdentity(missing)).toEqual({ nodeId: n1, state: { kind: 'empty' }, members });
    expect(codeOf({ ...missing, nodeId: 'n2' as NodeId })).toBe('WRONG_NODE_ID');
    // While the identity is empty, the members are taken from the settings.
    const two = ['n1', 'n2'] as NodeId[];
    expect(openIdentity({ ...missing, members: two }).members).toEqual(two);
  });

  it('survives a crash after the log was made and before the bootstrap', () => {
    const options = newFolder();
    openIdentity(options);
    addLog(options);
    expect(openIdentity(options).state).toEqual({ kind: 'empty' });
  });

  it('of a node that joined later keeps the start of its log, in format 2', () => {
    const options = newFolder();
    addLog(options);
    const configuration = { voters: members, learners: ['n4' as NodeId] };
    const joined = { clusterId: 'cluster-a', term: 7 as Term, leader: n1, configuration, lastIndex: 9 as LogIndex };
    writeIdentity(options.folder, { ...founded, joined });
    expect(openIdentity(options)).toEqual({ ...founded, joined });
    expect(JSON.parse(readFileSync(join(options.folder, 'identity.json'), 'utf8'))).toMatchObject({ formatVersion: 2 });
    writeIdentity(options.folder, founded);
    expect(JSON.parse(readFileSync(join(options.folder, 'identity.json'), 'utf8'))).toMatchObject({ formatVersion: 1 });
    const write = (how: object): void => {
      const fields = { formatVersion: 2, nodeId: n1, state: founded.state, members, joined: how };
      writeFileSync(join(options.folder, 'identity.json'), JSON.stringify(fields));
    };
    const { lastIndex: _, ...joinedBefore } = joined;
    write(joinedBefore);
    expect(openIdentity(options).joined).toEqual({ ...joined, lastIndex: 0 });
    write({ ...joined, term: 0 });
    expect(codeOf(options)).toBe('IDENTITY_DAMAGED');
  });

  it('is read as it was written, and is written completely or not at all', () => {
    const options = newFolder();
    addLog(options);
    writeIdentity(options.folder, prepared);
    writeIdentity(options.folder, founded);
    // A crash in the middle of the next write leaves this behind.
    writeFileSync(join(options.folder, 'identity.json.new'), '{"formatVersion":1,"nodeId":"n');
    expect(openIdentity(options)).toEqual(founded);
    writeIdentity(options.folder, founded);
    expect(readdirSync(options.folder).toSorted()).toEqual(['identity.json', 'log']);
  });

  it('is refused by another node, and by a node of another cluster', () => {
    const options = newFolder();
    addLog(options);
    writeIdentity(options.folder, founded);
    expect(codeOf({ ...options, nodeId: 'n2' as NodeId })).toBe('WRONG_NODE_ID');
    expect(codeOf({ ...options, clusterId: 'cluster-b' })).toBe('WRONG_CLUSTER');
    expect(codeOf({ ...options, clusterId: 'cluster-a' })).toBe('none');
  });

  it('reports the expected and the actual owner, and changes nothing', () => {
    const options = newFolder();
    addLog(options);
    writeIdentity(options.folder, founded);
    const before = readFileSync(join(options.folder, 'identity.json'), 'utf8');
    expect(() => openIdentity({ ...options, nodeId: 'n2' as NodeId })).toThrow(/belongs to node n1, but this is n2/);
    expect(readFileSync(join(options.folder, 'identity.json'), 'utf8')).toBe(before);
  });

  it('is refused with different initial members while it is only prepared', () => {
    const options = newFolder();
    writeIdentity(options.folder, prepared);
    const others = { ...options, members: ['n1', 'n2', 'n4'] as NodeId[] };
    expect(codeOf(others)).toBe('WRONG_MEMBERS');
    addLog(options);
    writeIdentity(options.folder, founded);
    expect(codeOf(others)).toBe('none');
  });

  it('and its log are only used together', () => {
    const withoutIdentity = newFolder();
    addLog(withoutIdentity);
    expect(codeOf(withoutIdentity)).toBe('IDENTITY_MISSING');
    const withoutLog = newFolder();
    writeIdentity(withoutLog.folder, founded);
    expect(codeOf(withoutLog)).toBe('LOG_MISSING');
    mkdirSync(withoutLog.logFolder);
    expect(codeOf(withoutLog)).toBe('LOG_MISSING');
  });

  it.each([
    ['', 'IDENTITY_DAMAGED'],
    ['{', 'IDENTITY_DAMAGED'],
    ['null', 'IDENTITY_DAMAGED'],
    ['{"nodeId":"n1"}', 'IDENTITY_DAMAGED'],
    ['{"formatVersion":1,"nodeId":"n1","members":[],"state":{"kind":"founded"}}', 'IDENTITY_DAMAGED'],
    ['{"formatVersion":1,"nodeId":"n1","members":"n1","state":{"kind":"empty"}}', 'IDENTITY_DAMAGED'],
    ['{"formatVersion":3,"nodeId":"n1"}', 'IDENTITY_TOO_NEW'],
  ])('with the content %s is never treated as empty', (text, code) => {
    const options = newFolder();
    writeFileSync(join(options.folder, 'identity.json'), text);
    expect(codeOf(options)).toBe(code);
  });
});

describeOn('Unix', 'syncing the folder of an identity', () => {
  it('writing an identity syncs the content, then renames the file, then syncs the folder', () => {
    const calls = new DurableCalls();
    writeIdentity(calls.folder, founded);
    expect(calls.take()).toEqual(['sync identity.json.new', 'rename identity.json.new to identity.json', 'sync .']);
  });
});
