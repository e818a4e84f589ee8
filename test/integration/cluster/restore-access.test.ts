import { onLayout } from '../../support/deployments';
import { restoreProperty } from '../../support/restore-property';

onLayout('access after a restore', 'three nodes', restoreProperty);
