/** Runs a mirror's passes on real commits, with a log in memory. */

import assert from 'node:assert/strict';
import { run } from '../../cli/run';
import { sha256 } from '../../core/machine/files/sha256';
import { getTitle, type PublishedEntry, type StoredEntry } from '../../core/model/entry/entry';
import { buildVersionChains } from '../../core/model/entry/version-chains';
import { dropDemoted } from '../../core/model/lifecycle/demotion';
import { isRemoval } from '../../core/model/lifecycle/verdicts';
import { encodeJsonString, hashContent } from '../../core/model/protocol/log-line';
import type { Baseline } from '../../hub/data-dir/mirror-list';
import type { GuideCheck, PassPlan } from '../../hub/mirror/messages';
import { planFromClone } from '../../hub/mirror/process/read-clone';
import { listErasedLines } from '../../hub/withholding/comparable-lines';
import { hashAll } from '../../hub/withholding/erased-hashes';
import { QUIET_IO } from './quiet-io';
import { type Files, newUpstream, type Upstream } from './upstream';

export const listTitles = (versions: readonly Pick<PublishedEntry, 'content'>[]): string[] =>
  versions.map(({ content }) => getTitle(content));

export class Mirror {
  readonly upstream: Upstream;
  readonly log: StoredEntry[] = [];
  readonly allowed: string[] = [];
  readonly withheldIds: string[] = [];
  private readonly erasedLines: string[] = [];
  /** The published guides' hashes, by path. */
  readonly guides = new Map<string, string>();
  baseline: Baseline | undefined;
  private templateLines: readonly string[] | undefined;
  private unpublishedRecords: readonly string[] | undefined;
  private guideCheck: GuideCheck | undefined;

  constructor(
    files: Files,
    private readonly settings: {
      folder?: string;
      records?: string[];
      guides?: boolean;
      allGuides?: boolean;
      addedGuides?: string[];
      images?: boolean;
    } = {},
  ) {
    this.upstream = newUpstream('shop', files);
  }

  /** Merges the files, runs a pass, and checks that a second pass has nothing left to do. */
  async pass(files?: Files, { reread = false } = {}): Promise<PassPlan> {
    if (files !== undefined) this.upstream.merge(files);
    const plan = await this.plan(reread);
    this.baseline = plan.baseline;
    this.templateLines = plan.templateLines;
    this.unpublishedRecords = plan.unpublishedRecords;
    this.guideCheck = plan.guideCheck ?? this.guideCheck;
    for (const path of plan.guideUpdate?.removed ?? []) this.guides.delete(path);
    for (const { path, hash } of plan.guideUpdate?.changed ?? []) this.guides.set(path, hash);
    for (const version of plan.versions) this.store(version, 'repository@@shop');
    assert.deepEqual((await this.plan()).versions, []);
    return plan;
  }

  store(version: Omit<PublishedEntry, 'timestamp'>, client = 'ada@laptop'): void {
    assert.ok(!this.log.some(({ id }) => id === version.id), `${version.id} is taken`);
    const content_sha256 = hashContent(sha256, encodeJsonString(version.content));
    const stamps = { origin: 'shop', client, timestamp: '', received_at: '', digest: '' };
    this.log.push({ ...version, ...stamps, content_sha256, sequence: this.log.length + 1 });
  }

  /** Runs a command in the repository. It runs from the source, because mutants of unit tests have no build. */
  async ctx(...args: readonly string[]): Promise<string> {
    let output = '';
    const { dir: cwd, env } = this.upstream;
    assert.equal(
      await run(args, {
        ...QUIET_IO,
        cwd,
        env,
        stdout: (text) => {
          output += text;
        },
      }),
      0,
    );
    return output;
  }

  /** Retracts all versions so far. */
  retractAll(): void {
    this.withheldIds.push(...this.log.map(({ id }) => id));
    this.erasedLines.push(...this.log.flatMap(({ content }) => [...listErasedLines(content)]));
    for (const [index, version] of this.log.entries()) this.log[index] = { ...version, content: ' ' };
  }

  /** The title of each entry that counts and wasn't removed, by its number. */
  listShown(): Record<number, string> {
    const chains = [...new Set(buildVersionChains(this.log).values())];
    return Object.fromEntries(
      chains.flatMap((chain) => {
        const shown = dropDemoted(chain).findLast(
          ({ id, meta }) => meta?.draft === undefined && !this.withheldIds.includes(id),
        );
        return shown === undefined || isRemoval(shown.content) ? [] : [[chain[0]?.sequence, getTitle(shown.content)]];
      }),
    ) as Record<number, string>;
  }

  private plan(reread = false): Promise<PassPlan> {
    const lines = Buffer.from(this.log.map((version) => `${JSON.stringify(version)}\n`).join(''));
    const { dir } = this.upstream;
    const settings = { project: 'shop', url: dir, branch: 'main', folder: '', records: [], ...this.settings };
    const images = settings.images === true ? { files: new Map(), withheld: new Map() } : undefined;
    const hashes = hashAll(
      'key',
      this.erasedLines.map((line) => `line ${line}` as const),
    );
    const erasedLines = hashes === '' ? [] : [{ project: 'shop', by: 'operator', key: 'key', hashes } as const];
    return planFromClone({
      clone: dir,
      settings: {
        ...settings,
        baseline: this.baseline,
        allGuides: settings.allGuides ?? true,
        ...this.guideCheck,
        templateLines: this.templateLines,
        unpublishedRecords: this.unpublishedRecords,
      },
      reread,
      guides:
        settings.guides === true
          ? {
              hashes: this.guides,
              chapters: [],
              indexFile: '',
              keptLines: undefined,
              holds: [],
              refusal: undefined,
              images,
            }
          : undefined,
      log: { lines, withheldIds: this.withheldIds, erasedLines, salt: 'salt' },
      allowed: this.allowed,
    });
  }
}
