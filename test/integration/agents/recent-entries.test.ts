import assert from 'node:assert/strict';
import { publishProjects } from '../../support/adoption-entries';
import { startAgent } from '../../support/agent-client';
import { type HubProcess, startHub } from '../../support/hub-process';
import { removeTempDirs } from '../../support/processes';
import { connect, newProject } from '../../support/projects';

describe('recent_team_knowledge on a busy hub', () => {
  let hub: HubProcess;

  before(async () => {
    hub = await startHub();
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('loads only the newest 200 entries, and says so', async () => {
    const timestamp = new Date().toISOString();
    const entries = Array.from({ length: 300 }, (_, index) => ({
      id: `e-${index}`,
      type: index === 0 ? ('learning' as const) : ('decision' as const),
      content: `Entry ${index} ${'has a long title, '.repeat(8)}and ends here`,
      timestamp,
    }));
    await publishProjects(hub, [['shop', entries]]);
    const web = await newProject('web');
    await connect(web, hub);
    await web.ctx(['sync']);

    const agent = await startAgent(web);
    try {
      const text = await agent.call('recent_team_knowledge', {});
      const [, listed, omitted] = /(\d+) entries, newest first\. (\d+) more did not fit/.exec(text) ?? [];
      assert.equal(Number(listed) + Number(omitted), 200);
      assert.match(text, /Entry 299 [^]*Entry 298 [^]*Older entries on the hub were not checked/);

      const learnings = await agent.call('recent_team_knowledge', { type: 'learning' });
      assert.match(learnings, /^1 entry[^]*Entry 0 /);
      assert.doesNotMatch(learnings, /Older entries/);
    } finally {
      await agent.close();
    }
  });
});
