/** The current version opens the data of the releases whose archives come with a script that checks it. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { CACHED_CODE, CTX, hasGit, removeTempDirs, run } from '../support/processes';
import { takeReleasedPorts, unpackReleased } from '../support/released';

/** The scripts use GNU options of `stat` and `sed`. */
const canRunScript = process.platform === 'linux' && hasGit && spawnSync('jq', ['--version']).status === 0;

/** Drafts expire, so a script that expects to see them runs at a time when they were still shown. */
const SCRIPT_TIMES: Readonly<Record<string, string>> = { '9576f88': '2026-12-30T12:00:00Z' };

/** The scripts unset every CTX_ variable, so each process has to set those of the tests itself. */
function createScriptEnv(time: string | undefined, clockFile: string): NodeJS.ProcessEnv {
  const variables: NodeJS.ProcessEnv = { CTX_CODE_CACHE: CACHED_CODE['CTX_CODE_CACHE'] };
  const preloads = [`${clockFile}.cjs`];
  if (time !== undefined) {
    fs.writeFileSync(clockFile, String(Date.parse(time) - Date.now()));
    variables['CTX_TEST_CLOCK'] = clockFile;
    preloads.push(path.resolve('test/support/faults/clock-jump.cjs'));
  }
  fs.writeFileSync(`${clockFile}.cjs`, `Object.assign(process.env, ${JSON.stringify(variables)});`);

  const options = preloads.map((file) => `--require ${JSON.stringify(file)}`);
  return { NODE_OPTIONS: [CACHED_CODE['NODE_OPTIONS'], ...options].join(' ') };
}

for (const [release, checkCount] of [
  // Rule files, followed and shared rules, adoption reports, one file per entry, agent hooks and a backup.
  ['160c66d', 36],
  // Rule settings and fixes, generated workflows, linked repositories and sign-ins.
  ['1f1beb0', 49],
  // Read marks, project names, flags, and edited, deleted and pending entries.
  ['43802b8', 39],
  // Saved hub options, a moved hub, worktrees with queued entries, outbox tombstones and share states.
  ['529f3d2', 46],
  // Drafts in a single hub and a cluster, proposals, restored decisions, `defaultBranch` and other markups' records.
  ['9576f88', 41],
  // Mirrors with held-back, renamed and draft records, titled references and imported successors.
  ['ca7918b', 32],
  // Records as documents, archived projects, an organization, a mirror that awaits a reread, and a draft ADR.
  ['cfabd05', 40],
  // Erased lines, withdrawn drafts, mirrors with guides and their holds, and a browser's session.
  ['19596d6', 32],
  // Mirrors that nodes share, a takeover, holds and releases, and sign-outs.
  ['4a09717', 26],
  // Kept lines, held and released images, a user's own hub, entries with sections, and read marks.
  ['be4bf72', 22],
  // Flags with notes and answers, erased notes, a crashed cluster, pasted images and converted statuses.
  ['f6ba083', 39],
  // Replies, erased replies, lost retractions after a restore, hidden entries and guides, and a redacted ADR.
  ['bdfb97d', 43],
  // Markdown replies, Done marks, chats, salted edits, hides that cover edits, and a hub that awaits its access list.
  ['34b1301', 24],
] as const)
  describe(`data of release ${release}`, () => {
    let releasePorts: (() => void) | undefined;

    after(() => {
      removeTempDirs();
      releasePorts?.();
    });

    it("passes the release's checks (needs Linux, Git and jq)", async function () {
      if (!canRunScript) this.skip();
      this.timeout(400_000);
      const released = unpackReleased(release);
      releasePorts = await takeReleasedPorts();
      const { cwd, env } = released.optionsOf('none', '.');
      const script = released.path('check.sh');
      const text = fs
        .readFileSync(script, 'utf8')
        // The script of 0.7.0 expects `elsewhere` for another node's mirror. Every node now knows the mirror's real state.
        .replace(`$' same mirror-elsewhere`, () => String.raw`$|\.state$' same mirror-elsewhere`)
        // The ID of a new edit now has the project's salt, so it isn't the one that 0.8.0 derived.
        .replace('same accept-record ', () => String.raw`LOOSE='\.share\.id$' same accept-record `)
        // A backup that is restored into an empty directory now lets nobody in until an operator confirms the list.
        .replaceAll('restore backup ', 'restore backup --confirm-access ');
      fs.writeFileSync(script, text);
      const { code, stdout, stderr } = await run(['bash', 'check.sh'], {
        cwd,
        env: {
          ...env,
          ...CACHED_CODE,
          ...createScriptEnv(SCRIPT_TIMES[release], released.path('clock')),
          CTX: `${process.execPath} ${CTX}`,
        },
      }).finished;
      assert.equal(code, 0, stdout + stderr);
      assert.equal(stdout.match(/^ok /gm)?.length, checkCount, stdout);
    });
  });
