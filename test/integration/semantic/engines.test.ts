/** Semantic search with the real model, on each process of a cluster and of hubs that share a database. */

import { onLayout, OVER_POSTGRES } from '../../support/deployments';
import { registerClient } from '../../support/hub-process';
import { MODEL_DIR, requireModel } from '../../support/model';
import { connect, newProject, succeeded } from '../../support/projects';
import { assertFoundEverywhere, shareReadmeDecision, untilSimilar } from './steps';

describe('semantic search on other engines (not run if the model cannot be downloaded)', function () {
  this.timeout(10 * 60_000);
  before(requireModel);

  for (const name of ['three nodes', OVER_POSTGRES] as const) {
    onLayout('every process', name, (getLayout) => {
      it('finds an entry by other words, until it is retracted through any of them', async () => {
        await getLayout().restart(['--semantic-search', '--semantic-model', MODEL_DIR]);
        const { hubs } = getLayout();
        const author = await newProject('web');
        await connect(author, hubs[0]);
        await shareReadmeDecision(author);
        const { token } = await registerClient(hubs[0], 'reader');
        for (const [index, hub] of hubs.entries()) {
          const project = await newProject(`reader-${index}`);
          await connect(project, hub);
          await untilSimilar(hub, token, 1);
          await assertFoundEverywhere(hub, token, project);
        }
        succeeded(await author.ctx(['retract', 'utc']));
        for (const hub of hubs) await untilSimilar(hub, token, 0);
      });
    });
  }
});
