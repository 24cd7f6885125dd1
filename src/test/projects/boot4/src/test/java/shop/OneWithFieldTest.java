package shop;

class OneWithFieldTest extends WithField {}
