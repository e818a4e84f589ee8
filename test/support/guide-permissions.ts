/** The rows of the permissions table (T24) for mirrored guides. The first node runs the mirrors. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { requestLocalHub, sendHttpRequest } from '../../core/machine/local-hub/control-client';
import { GUIDE_LIST_PATH, GUIDE_READ_PATH, GUIDE_SEARCH_PATH } from '../../core/model/protocol/guide-search';
import { IMAGE_READ_PATH } from '../../core/model/protocol/images';
import { splitTrust } from '../../core/model/protocol/token';
import type { ProjectHome, TextTargets } from '../../core/model/protocol/web-api';
import { connectAgent } from './agent-client';
import type { Layout } from './deployments';
import { hubCommand } from './hub-log';
import { type HubProcess, registerClient } from './hub-process';
import { createPng, describeImage, toImageUrl } from './images';
import { MirroredRepository } from './mirrored-repository';
import { until } from './processes';
import { succeeded } from './projects';
import { story } from './story';
import { formatAdr } from './upstream';
import { visitPage } from './web-ui-client';

export const GUIDE = { project: 'hangar', path: 'docs/mooring.md' };

export async function createRepositoryWithGuide(): Promise<MirroredRepository> {
  const repository = await MirroredRepository.create(GUIDE.project);
  const file = path.join(repository.maintainer.cwd, GUIDE.path);
  fs.mkdirSync(path.dirname(file));
  fs.writeFileSync(file, '# Airships\n\nTie the zeppelin to its mast, away from trucks.\n');
  repository.push();
  return repository;
}

export async function mirrorGuides({ dataDir }: HubProcess, { remote, name }: MirroredRepository): Promise<void> {
  succeeded(await hubCommand(dataDir, 'mirror', `file://${remote}`, '--project', name, '--guides', '--yes'));
}

export const sendWithToken = ({ address }: HubProcess, token: string, route: string, body?: object) =>
  sendHttpRequest(address, route, {
    ...splitTrust(token),
    ...(body && { body: JSON.stringify(body) }),
    timeoutMs: 20_000,
  });

type Reader = () => Promise<Record<string, string>>;

/**
 * Signs in.
 * @returns a function that asks for the guide on every route, by a typo if it is a search
 */
export async function createGuideReader(hub: HubProcess, token: string): Promise<Reader> {
  const page = await until('the node knows the token', () => visitPage(hub.address, token).catch(() => undefined));
  const query = 'zeppelim mast';
  const post = async (route: string, body: object): Promise<string> =>
    (await sendWithToken(hub, token, route, body)).body;
  const callTool = async (name: string, args: Record<string, unknown>): Promise<string> => {
    const agent = await connectAgent(hub.address, token).catch(() => undefined);
    if (agent === undefined) return 'rejected';
    const text = await agent.call(name, args).catch(String);
    await agent.close();
    return text;
  };
  const get = async (url: string): Promise<string> => JSON.stringify(await page.get(url));
  return async () => ({
    search: await post(GUIDE_SEARCH_PATH, { query, limit: 5 }),
    'search in the project': await post(GUIDE_SEARCH_PATH, { query, limit: 5, projects: [GUIDE.project] }),
    read: await post(GUIDE_READ_PATH, GUIDE),
    list: await post(GUIDE_LIST_PATH, { project: GUIDE.project }),
    counts: await post(GUIDE_LIST_PATH, {}),
    'page: all guides': await get('/v1/entries?guides=only'),
    'page: search': await get(`/v1/entries?q=${query}`),
    'page: only guides': await get(`/v1/entries?q=${query}&guides=only`),
    'page: guide': await get(`/v1/guide?${new URLSearchParams(GUIDE).toString()}`),
    'page: project': await get(`/v1/projects/${GUIDE.project}`),
    'page: projects': await get('/v1/projects'),
    'MCP: search': await callTool('search_team_knowledge', { query }),
    'MCP: only guides': await callTool('search_team_knowledge', { query, type: 'guide', project: GUIDE.project }),
    'MCP: read': await callTool('get_team_entries', { ids: [`${GUIDE.project}/${GUIDE.path}:3`] }),
    hello: String((await sendWithToken(hub, token, '/v1/hello')).body.includes('guide_search')),
  });
}

export async function assertEveryRoute(read: Reader, pattern: RegExp): Promise<void> {
  const { hello, 'page: projects': _, counts: _counts, ...responses } = await read();
  assert.equal(hello, 'true');
  for (const [route, text] of Object.entries(responses)) assert.match(text, pattern, `${route}: ${text}`);
}

export const isWithoutGuides = async (read: Reader): Promise<boolean> =>
  !/Airships|zeppelin|"guide(?:_\w+":|s":\d)|"unsearched":\["|Couldn't search|^true$/m.test(
    Object.values(await read()).join('\n'),
  );

/** A change to a reader's access, and the pages whose images they then get. A node that knows the last knows them all. */
const IMAGE_READERS: readonly (readonly [change: readonly [string, object] | undefined, pages: string])[] = [
  [['client_grant', { origins: ['elsewhere'] }], 'none'],
  [['client_grant', { types: ['task'] }], 'none'],
  [['client_revoke', {}], 'none'],
  [['client_grant', { types: ['decision'] }], 'ADR'],
  [['client_grant', { origins: [GUIDE.project] }], 'guide and ADR'],
  [undefined, 'guide and ADR'],
];

export function guidePermissions(layout: () => Layout): void {
  story('mirrored guides', () => {
    const unlimited: Reader[] = [];
    const limited: Reader[] = [];
    let repository: MirroredRepository;

    it("change no response to a reader who can't read them", async () => {
      const { hubs } = layout();
      const [hub] = hubs;
      const addReader = async (name: string, readers: Reader[], change?: readonly [string, object]): Promise<void> => {
        const { token, clientId } = await registerClient(hub, name);
        for (const node of hubs.slice(0, 2)) readers.push(await createGuideReader(node, token));
        if (change) await requestLocalHub(hub.dataDir, change[0], { client_id: clientId, ...change[1] });
      };
      await addReader('other-project', limited, ['client_grant', { origins: ['elsewhere'] }]);
      await addReader('one-type', limited, ['client_grant', { origins: [GUIDE.project], types: ['task'] }]);
      await addReader('revoked', limited, ['client_revoke', {}]);
      // A node that knows this reader also knows the changes above.
      await addReader('unlimited', unlimited);
      repository = await createRepositoryWithGuide();
      succeeded(await repository.add(hub));
      for (const read of unlimited) assert.ok(await isWithoutGuides(read));
      const before = await Promise.all(limited.map((read) => read()));
      await mirrorGuides(hub, repository);
      for (const read of unlimited) await until('the node offers guides', async () => !(await isWithoutGuides(read)));
      assert.deepEqual(await Promise.all(limited.map((read) => read())), before);
    });

    it('are found on every node', async () => {
      for (const read of unlimited) {
        await until('the node has the guide', async () => (await read())['read']?.includes('Airships'));
        await assertEveryRoute(read, /Airships/);
      }
    });

    it('show their images, and those of ADRs, on every node to exactly the readers of the page', async () => {
      const { hubs } = layout();
      const [hub] = hubs;
      const write = (file: string, content: string | Buffer): void =>
        fs.appendFileSync(path.join(repository.maintainer.cwd, file), content);
      fs.mkdirSync(path.join(repository.maintainer.cwd, 'docs/adr'));
      write('docs/mast.png', createPng(5));
      write(GUIDE.path, '\n![](/docs/mast.png)\n');
      write('docs/adr/0001-mast.md', formatAdr('1. Build a mast', '![](/docs/mast.png)'));
      repository.push();
      succeeded(await hubCommand(hub.dataDir, 'mirror', '--project', GUIDE.project, '--images', '--yes'));
      const readers = [];
      for (const [index, [change, expected]] of IMAGE_READERS.entries()) {
        const { token, clientId } = await registerClient(hub, `viewer-${index}`);
        for (const node of hubs.slice(0, 2)) {
          const page = await until('the node knows the token', () =>
            visitPage(node.address, token).catch(() => undefined),
          );
          readers.push({ node, token, page, expected });
        }
        if (change) await requestLocalHub(hub.dataDir, change[0], { client_id: clientId, ...change[1] });
      }
      const { page: visitor } = readers.at(-1) ?? assert.fail();
      const record = await until('the ADR has images', async () => {
        const { rows } = (await visitor.get(`/v1/projects/${GUIDE.project}`)).body as ProjectHome;
        const details = await Promise.all(rows.map(({ sequence }) => visitor.get(`/v1/entries/${sequence}`)));
        return details.flatMap(({ body }) => (body as TextTargets).images ?? []).find(({ listed }) => listed)?.page;
      });
      const src = '/docs/mast.png';
      for (const { node, token, page, expected } of readers) {
        const gets = async (name: object): Promise<boolean[]> => [
          (await describeImage(page, toImageUrl(name, src))) === '5 px',
          (await sendWithToken(node, token, IMAGE_READ_PATH, name)).body.includes(src),
          (await sendWithToken(node, token, IMAGE_READ_PATH, { ...name, src })).body.includes('"data"'),
        ];
        const wanted = [expected.includes('guide'), expected.includes('ADR')].map((may) => [may, may, may]);
        assert.deepEqual([await gets(GUIDE), await gets(record)], wanted, expected);
      }
      // A page that is hidden through another node takes its images from the others.
      succeeded(await hubCommand((hubs[1] ?? hub).dataDir, 'hide', `${GUIDE.project}/${GUIDE.path}`));
      for (const { page } of readers.slice(-2))
        await until(
          'the image is withheld',
          async () => (await describeImage(page, toImageUrl(record, src))) !== '5 px',
        );
      succeeded(await hubCommand(hub.dataDir, 'unhide', `${GUIDE.project}/${GUIDE.path}`));
    });

    it('are gone once any node archives the project', async () => {
      const { hubs } = layout();
      succeeded(await hubCommand((hubs[1] ?? hubs[0]).dataDir, 'mirror', '--archive', GUIDE.project, '--yes'));
      for (const read of unlimited) await until('the node serves no guides', () => isWithoutGuides(read));
    });
  });
}
