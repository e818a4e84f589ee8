/**
 * Three nodes' mirror services run in one process. They stall, are cut off and restart, and their writes arrive late,
 * while commits are merged and other nodes take over. The log must never get an older commit's text after a newer
 * one's.
 */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { isRemoval } from '../../../core/model/lifecycle/verdicts';
import { logEntries } from '../../support/hub-log';
import { hasGit, removeTempDirs } from '../../support/processes';
import { scaled } from '../../support/scale';
import { formatAdr, newUpstream } from '../../support/upstream';
import { Random } from '../simulation/random';
import { type Runner, startRunners } from './runners';

const RUNS = scaled(1, 20);
const ROUNDS = scaled(8, 30);

/** Each commit rewrites one record, and replaces another by a new one. */
const toFiles = (commit: number) => ({
  'docs/adr/0001-rules.md': formatAdr('Rules', `We follow the rules of commit ${commit}.`),
  [`docs/adr/${1000 + commit - 1}-plan.md`]: undefined,
  [`docs/adr/${1000 + commit}-plan.md`]: formatAdr(`Plan ${commit}`, `We follow the plan of commit ${commit}.`),
});

const listCommits = (folder: string): readonly number[] =>
  logEntries(folder).flatMap(({ content }) => (isRemoval(content) ? [] : Number(/of commit (\d+)/.exec(content)?.[1])));

describe('simulated runners of a mirror (needs Git)', function () {
  this.timeout(900_000);
  before(function () {
    if (!hasGit || process.platform === 'win32') this.skip();
  });
  afterEach(removeTempDirs);

  for (let run = 0; run < RUNS; run++) {
    const seed = (fc.readConfigureGlobal().seed ?? 1) + run;
    it(`never store an older commit's text after a newer one's, with seed ${seed}`, async () => {
      const random = new Random(seed);
      const { folder, engine, runners } = await startRunners();
      const shop = newUpstream('shop', toFiles(1));
      const steps: string[] = [];
      let commit = 1;
      let lateCount = 0;
      const act = async (runner: Runner, name: string, action: () => Promise<unknown>): Promise<void> => {
        steps.push(`${runner.id}: ${name}`);
        await action();
        const commits = listCommits(folder);
        assert.deepEqual(
          commits,
          commits.toSorted((a, b) => a - b),
          steps.join('\n'),
        );
      };
      const mergeAndPass = (runner: Runner): Promise<void> => {
        shop.merge(toFiles(++commit));
        return act(runner, `pass at commit ${commit}`, () => runner.perform(() => runner.service.update()));
      };
      try {
        const { settings } = await runners[0].service.preview({ url: shop.dir, folder: '' });
        assert.equal((await runners[0].service.add(settings))[0]?.failure, undefined);
        for (let round = 0; round < ROUNDS; round++) {
          const victim = random.pick(runners);
          victim.link = round % 2 === 0 ? 'stalled' : 'cut off';
          steps.push(`${victim.id}: ${victim.link}`);
          await mergeAndPass(victim);
          // A node that was cut off may itself publish again before its lost write arrives.
          const isBack = round % 4 === 1;
          if (isBack) victim.link = 'up';
          for (let count = random.between(1, 2); count > 0; count--)
            await mergeAndPass(isBack ? victim : (random.oneOf(runners.filter((other) => other !== victim)) ?? victim));
          if (round > 1 && random.chance(0.6)) {
            const runner = random.pick(runners);
            await act(runner, 'restart', () => runner.stop().then(() => runner.start()));
          }
          lateCount += victim.heldCount;
          await act(victim, 'late writes arrive', () => victim.deliver());
        }
        await mergeAndPass(random.pick(runners));
        assert.deepEqual(listCommits(folder).slice(-2), [commit, commit]);
        assert.ok(lateCount >= 2, 'writes arrived late');
      } finally {
        for (const runner of runners) await runner.stop();
        await engine.close();
      }
    });
  }
});
