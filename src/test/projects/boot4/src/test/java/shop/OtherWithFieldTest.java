package shop;

class OtherWithFieldTest extends WithField {}
