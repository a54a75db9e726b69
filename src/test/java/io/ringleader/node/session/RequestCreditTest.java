package io.ringleader.node.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RequestCreditTest {
    @Test
    void theCreditShrinksWhileTheItemsGrowAndEndsBeforeTheNodeIsFull() {
        RequestCredit credit = new RequestCredit(800, 100);

        assertThat(credit.bytes(0)).isEqualTo(100);
        assertThat(credit.bytes(600)).isEqualTo(50);
        assertThat(credit.bytes(750)).isZero();
    }
}
