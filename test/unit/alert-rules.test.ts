/** Checks the Prometheus rules in `deploy/` against the hub's alerts and the manual. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { parse } from 'yaml';
import { ALERTS } from '../../hub/monitoring/alerts';

interface Rule {
  readonly expr: string;
  readonly annotations: { readonly runbook: string };
}

const { groups } = parse(fs.readFileSync('deploy/prometheus-alerts.yaml', 'utf8')) as { groups: { rules: Rule[] }[] };
const rules = groups.flatMap((group) => group.rules);

describe('the Prometheus alert rules', () => {
  it("cover each of the hub's alerts once", () => {
    const names = rules.flatMap(({ expr }) => /name=~?"(.+?)"/.exec(expr)?.[1]?.split('|') ?? []);
    // This rule counts the reachable nodes instead, because the hub's own alert pauses during each election.
    assert.deepEqual([...names, 'node_unreachable'].sort(), Object.keys(ALERTS).sort());
  });

  it('each link to a section of the manual', () => {
    for (const { annotations } of rules) {
      const [file = '', anchor = ''] = annotations.runbook.split('#');
      const heading = new RegExp(`^#+ ${anchor.replaceAll('-', '[ -]')}$`, 'im');
      assert.ok(heading.test(fs.readFileSync(file, 'utf8')), annotations.runbook);
    }
  });
});
