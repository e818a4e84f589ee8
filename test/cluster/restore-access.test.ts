import { onLayout } from '../support/layouts';
import { restoreProperty } from '../support/restore-property';

onLayout('access after a restore', 'three nodes', restoreProperty);
