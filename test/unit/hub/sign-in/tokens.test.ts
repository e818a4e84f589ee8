import { GITLAB_LINK, SAMPLE_LINK } from '../../../support/sign-in/claims';
import { TestIssuer } from '../../../support/sign-in/issuer';
import { createMemoryHub } from '../../../support/sign-in/memory-hub';
import { defineTokenTable, type SignInTarget } from '../../../support/sign-in/token-table';

describe('signing in with an ID token', () => {
  let target: SignInTarget;
  before(async () => {
    const issuer = await TestIssuer.start();
    const stranger = await TestIssuer.start();
    const hub = createMemoryHub(issuer);
    await hub.link('shop', SAMPLE_LINK);
    await hub.link('billing', GITLAB_LINK);
    target = { ...hub, issuer, stranger };
  });
  after(() => [target.issuer, target.stranger].forEach((issuer) => issuer.close()));

  defineTokenTable(() => target);
});
