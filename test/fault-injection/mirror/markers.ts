/**
 * The promise, checked without the model: once a marker is erased or hidden, no reader gets it again, unless a person
 * has deliberately released, unhidden or shared it. A text's marker is its revision.
 */

import assert from 'node:assert/strict';

export interface ServedVersion {
  readonly id: string;
  readonly client: string;
  readonly topic: string;
  readonly markers: readonly string[];
}

export type Command = 'retract' | 'redact' | 'hide';

interface Withholding {
  readonly command: Command;
  readonly marker: string;
  /** The version that the command named. Only its author can retract it. */
  readonly target: ServedVersion;
}

/** What a backup or a copy of the audit log knows of. */
export type Knowledge = ReadonlySet<Withholding>;

const listMarkers = (versions: readonly ServedVersion[]): string[] => versions.flatMap(({ markers }) => markers);

export class Markers {
  /** Those that no person has undone. */
  private withholdings: readonly Withholding[] = [];
  /** Those that the hub can know of, along with their lines. */
  private known = new Set<Withholding>();
  /** The markers and topics that were ever erased or hidden. */
  readonly everWithheld = new Set<string>();

  /** @param readServed returns every version that the hub sends to a reader */
  constructor(readonly readServed: () => Promise<readonly ServedVersion[]>) {}

  get knowledge(): Knowledge {
    return new Set(this.known);
  }

  /**
   * Runs a command that erases or hides a version, and notes the markers that no other version has.
   * @param run returns whether it has succeeded
   */
  async withhold(command: Command, id: string, run: () => Promise<boolean>): Promise<boolean> {
    const before = await this.readServed();
    if (!(await run())) return false;
    const remainingIds = new Set((await this.readServed()).map((version) => version.id));
    assert.ok(!remainingIds.has(id), `${id} is served after a ${command}`);

    const target = before.find((version) => version.id === id) ?? assert.fail(`${id} wasn't served`);
    const remaining = listMarkers(before.filter((version) => remainingIds.has(version.id)));
    this.everWithheld.add(target.topic);
    for (const marker of new Set(listMarkers(before.filter((version) => !remainingIds.has(version.id))))) {
      this.everWithheld.add(marker);
      if (remaining.includes(marker)) continue;
      const withholding = { command, marker, target };
      this.withholdings = [...this.withholdings, withholding];
      this.known.add(withholding);
    }
    return true;
  }

  /** Runs a user's deliberate share, which ends the promise for the markers in it. */
  async share<T>(run: () => Promise<T>): Promise<T> {
    const oldIds = new Set((await this.readServed()).map(({ id }) => id));
    const result = await run();
    const shared = (await this.readServed()).filter(({ id, client }) => !oldIds.has(id) && !client.includes('@@'));
    for (const marker of listMarkers(shared)) this.release(marker);
    return result;
  }

  release(marker: string): void {
    this.withholdings = this.withholdings.filter((withholding) => withholding.marker !== marker);
  }

  listHidden(): ServedVersion[] {
    return this.withholdings.filter(({ command }) => command === 'hide').map(({ target }) => target);
  }

  unhide(topic: string): void {
    this.withholdings = this.withholdings.filter(({ command, target }) => command !== 'hide' || target.topic !== topic);
  }

  /**
   * @param knowledge that of the audit log, or without one that of the backup
   * @param storedMarkers those whose text the backup has
   */
  restore(knowledge: Knowledge, storedMarkers: ReadonlySet<string>): void {
    // An operator's command that nobody knows of any more is over.
    this.withholdings = this.withholdings.filter(
      (withholding) => withholding.command === 'retract' || knowledge.has(withholding),
    );
    // The audit log has no lines of a hidden entry.
    const hasLines = ({ command, marker }: Withholding): boolean => command !== 'hide' || storedMarkers.has(marker);
    this.known = new Set([...knowledge].filter(hasLines));
  }

  /** Runs a laptop's first sync after a restore. The hub learns the lines of the retracted versions that it still had. */
  async handBack(user: string, sync: () => Promise<unknown>): Promise<void> {
    const before = await this.readServed();
    await sync();
    const after = await this.readServed();
    for (const withholding of this.withholdings) {
      const { command, marker, target } = withholding;
      if (command !== 'retract' || !target.client.startsWith(`${user}@`)) continue;
      const hasMarker = ({ markers }: ServedVersion): boolean => markers.includes(marker);
      const isOwn = (version: ServedVersion): boolean => version.client === target.client && hasMarker(version);
      assert.deepEqual(after.filter(isOwn), [], `${user} hasn't handed back the retraction of ${marker}`);
      // The hub never erases a version that someone else has sent.
      if (before.some(isOwn) && !after.some(hasMarker)) this.known.add(withholding);
    }
  }

  async check(): Promise<void> {
    const served = await this.readServed();
    for (const withholding of this.withholdings) {
      const { command, marker, target } = withholding;
      const leaks = served.filter(({ markers }) => markers.includes(marker));
      if (this.known.has(withholding)) assert.deepEqual(leaks, [], `${marker} is back after a ${command}`);
      else if (command === 'hide') assert.ok(!leaks.some(({ id }) => id === target.id), `${target.id} isn't hidden`);
    }
  }
}
