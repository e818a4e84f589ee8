import assert from 'node:assert/strict';
import { HubError } from '../../../../core/base/errors';
import type { ReadFilter } from '../../../../core/model/protocol/read-access';
import { ReadableGuides } from '../../../../hub/guides/readable-guides';
import { describeListGuides, listProjectGuides } from '../../../../hub/web-data/query-guides';

function createReadable(call: unknown, getFilter = (): ReadFilter => ({})) {
  const store = { worker: { call }, isPublished: () => true, awaitRemovals: () => Promise.resolve() };
  const clients = { listMirrors: () => [{ project: 'handbook' }, { project: 'payroll' }] };
  return new ReadableGuides(store as never, clients as never, getFilter);
}

describe('counting and listing readable guides', () => {
  it('has no counts if their index fails, so that entries are still listed', async () => {
    const readable = createReadable(() => Promise.reject(new HubError('internal', 'The search failed.')));
    assert.deepEqual([...(await readable.count())], []);
  });

  it("says that a project's guides are missing if their index fails, so that its page still opens", async () => {
    const readable = createReadable(() => Promise.reject(new HubError('internal', 'The search failed.')));
    assert.match((await listProjectGuides('handbook', readable)).guide_notice ?? '', /guides of handbook\./);
  });

  it('names the projects that a list of guides lacks', async () => {
    const readable = createReadable((method: string) =>
      Promise.resolve(method === 'count' ? new Map([['handbook', 3]]) : []),
    );
    const describeList = async (query: object) =>
      (await describeListGuides({ q: '', after: 0, guides: 'only', ...query } as never, {}, readable)).guide_notice;
    assert.match((await describeList({})) ?? '', /guides of payroll\./);
    assert.equal(await describeList({ project: 'handbook' }), undefined);
  });

  it('leaves out a project that the reader loses while the count waits', async () => {
    let filter: ReadFilter = {};
    const count = (_method: string, projects: string[]) => {
      filter = { origins: new Set(['handbook']) };
      return Promise.resolve(new Map(projects.map((project) => [project, 3])));
    };
    const readable = createReadable(count, () => filter);
    assert.deepEqual([...(await readable.count())], [['handbook', 3]]);
  });
});
