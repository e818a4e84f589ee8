/** Looks up clients, users, machines and invitations in the latest committed client table. */

import type { ReaderNote } from '../../core/model/protocol/mirror';
import type { ClientTable } from './client-table';
import { coversSession, type EndedSession } from './ended-sessions';
import { isActiveLink, LINK_DIGEST } from './links';
import { isActiveMirror, type MirrorRecord } from './mirrors';
import type { ClientRecord, InvitationRecord, JobRecord, MachineRecord, PersonRecord } from './records';

export type ProjectNote = ReaderNote & { readonly origin: string };

type WithPerson<T> = T & { readonly person: PersonRecord };
type LinkedJob = JobRecord & { readonly linkRecord: ClientRecord };

function indexWithPerson<T extends { readonly id: string }>(
  { people }: ClientTable,
  getRecords: (person: PersonRecord) => readonly T[],
): ReadonlyMap<string, WithPerson<T>> {
  const recordsById = new Map<string, WithPerson<T>>();
  for (const person of people) {
    for (const record of getRecords(person)) recordsById.set(record.id, { ...record, person });
  }
  return recordsById;
}

function indexJobs(linkRecords: readonly ClientRecord[]): ReadonlyMap<string, LinkedJob> {
  const jobsById = new Map<string, LinkedJob>();
  for (const linkRecord of linkRecords) {
    for (const job of linkRecord.jobs ?? []) jobsById.set(job.id, { ...job, linkRecord });
  }
  return jobsById;
}

export class ClientDirectory {
  private clients: ReadonlyMap<string, ClientRecord> = new Map();
  private people: ReadonlyMap<string, PersonRecord> = new Map();
  private machines: ReadonlyMap<string, WithPerson<MachineRecord>> = new Map();
  private invitations: ReadonlyMap<string, WithPerson<InvitationRecord>> = new Map();
  private jobs: ReadonlyMap<string, LinkedJob> = new Map();
  private mirrors: ReadonlyMap<string, MirrorRecord> = new Map();
  private endedSessions: ReadonlyMap<string, readonly EndedSession[]> = new Map();
  private readerNotes: readonly ProjectNote[] = [];
  private archivedProjects: readonly string[] = [];
  /** The users who can share entries on behalf of each project, by project name. */
  private usersByProject: ReadonlyMap<string, readonly string[]> = new Map();

  constructor(public table: ClientTable) {
    this.setTable(table);
  }

  setTable(table: ClientTable): void {
    this.table = table;
    this.clients = new Map(table.records.map((record) => [record.id, record]));
    this.people = new Map(table.people.map((person) => [person.name, person]));
    this.machines = indexWithPerson(table, ({ machines }) => machines);
    this.invitations = indexWithPerson(table, ({ invitations }) => invitations);
    this.endedSessions = Map.groupBy(table.endedSessions ?? [], ({ owner }) => owner);

    const workingLinks = table.records.filter((record) => isActiveLink(record) && record.token_digest === LINK_DIGEST);
    this.jobs = indexJobs(workingLinks);

    this.mirrors = new Map(table.records.filter(isActiveMirror).map((record) => [record.project, record]));
    this.updateArchivedProjects();
    this.updateReaderNotes();
    this.usersByProject = this.indexUsersByProject();
  }

  private updateArchivedProjects(): void {
    const archivedMirrors = this.listMirrors().filter(({ archived_at }) => archived_at !== undefined);
    const projects = archivedMirrors.map(({ project }) => project).sort();
    if (projects.join() !== this.archivedProjects.join()) this.archivedProjects = projects;
  }

  private updateReaderNotes(): void {
    const notes: ProjectNote[] = [];
    for (const { project, last_pass } of this.listMirrors()) {
      for (const note of last_pass?.held ?? []) notes.push({ ...note, origin: project });
    }
    if (JSON.stringify(notes) !== JSON.stringify(this.readerNotes)) this.readerNotes = notes;
  }

  private indexUsersByProject(): ReadonlyMap<string, readonly string[]> {
    const namesByProject = new Map<string, Set<string>>();
    for (const { id, project, person, client } of this.table.records) {
      const isReader = person !== undefined && this.people.get(person)?.role === 'reader';
      if (isReader || this.findActive(id) === undefined) continue;

      const names = namesByProject.get(project) ?? new Set();
      names.add(person ?? client);
      namesByProject.set(project, names);
    }
    return new Map([...namesByProject].map(([project, names]) => [project, [...names].sort()]));
  }

  readonly find = (id: string): ClientRecord | undefined => this.clients.get(id);

  /** Returns the client, unless it was revoked or its user was removed. */
  readonly findActive = (id: string): ClientRecord | undefined => {
    const record = this.find(id);
    if (record === undefined || record.revoked_at !== undefined) return undefined;
    return record.person === undefined || this.person(record.person) !== undefined ? record : undefined;
  };

  /** Returns the users who can share entries on behalf of this project, plus any such clients that have no user. */
  readonly listProjectUsers = (project: string): readonly string[] => this.usersByProject.get(project) ?? [];

  /** Returns the publisher of a mirrored project. */
  readonly findMirror = (project: string): MirrorRecord | undefined => this.mirrors.get(project);

  readonly listMirrors = (): readonly MirrorRecord[] => [...this.mirrors.values()];

  /** Returns the archived projects in alphabetical order. The array keeps its identity until the list changes. */
  readonly listArchivedProjects = (): readonly string[] => this.archivedProjects;

  /** Returns all mirrors' notes about files that they hold back. The array keeps its identity until they change. */
  readonly listReaderNotes = (): readonly ProjectNote[] => this.readerNotes;

  /** Returns all clients, including revoked clients. */
  readonly list = (): readonly ClientRecord[] => this.table.records;

  /** Returns the user, unless they were removed. */
  readonly person = (name: string): PersonRecord | undefined => {
    const person = this.people.get(name);
    return person?.removed_at === undefined ? person : undefined;
  };

  readonly machine = (id: string): WithPerson<MachineRecord> | undefined => this.machines.get(id);

  readonly invitation = (id: string): WithPerson<InvitationRecord> | undefined => this.invitations.get(id);

  readonly isSignedOut = (owner: string, signedInMs: number): boolean =>
    this.endedSessions.get(owner)?.some((session) => coversSession(session, signedInMs)) === true;

  /** Returns a CI job, unless its repository was unlinked. The job may have expired. */
  readonly job = (id: string): LinkedJob | undefined => this.jobs.get(id);

  /** Returns the machine that a client belongs to. A client that was registered with the admin token may have none. */
  readonly findMachineOf = ({ person, client }: ClientRecord): MachineRecord | undefined =>
    this.person(person ?? '')?.machines.find(({ name }) => `${person}@${name}` === client);

  /** Returns when a client loses access, or undefined if it never does. */
  readonly getExpiry = (record: ClientRecord): string | undefined =>
    (this.findMachineOf(record) ?? this.person(record.person ?? '')?.identity)?.expires_at;
}
