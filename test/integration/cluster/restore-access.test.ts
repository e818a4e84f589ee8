/** Property test on a cluster: no token gains permissions from a restore. */

import { onLayout } from '../../support/deployments';
import { restoreProperty } from '../../support/restore-property';

onLayout('access after a restore', 'three nodes', restoreProperty);
